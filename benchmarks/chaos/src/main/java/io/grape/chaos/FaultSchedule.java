package io.grape.chaos;

import io.grape.chaos.FaultEvent.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Generates a seeded sequence of faults. Each round contains every kind as many times as its weight, in random order,
 * so a run of a few minutes covers all kinds. Not thread-safe.
 */
final class FaultSchedule {
    private final RandomGenerator random;
    private final List<Kind> round = new ArrayList<>();
    private final Deque<Kind> remaining = new ArrayDeque<>();
    private final Set<Kind> scheduled = EnumSet.noneOf(Kind.class);

    /**
     * @param names fault kinds to include, or empty for all available kinds
     * @param hasNetwork whether each node has its own network namespace
     * @throws IllegalArgumentException if a kind is unknown or unavailable
     */
    FaultSchedule(RandomGenerator random, List<String> names, boolean hasNetwork) {
        this.random = random;
        selectKinds(names, hasNetwork).forEach(kind -> round.addAll(Collections.nCopies(kind.weight(), kind)));
    }

    static List<Kind> selectKinds(List<String> names, boolean hasNetwork) {
        List<Kind> kinds = names.isEmpty()
                ? Arrays.stream(Kind.values())
                        .filter(kind -> hasNetwork || !kind.needsNetwork())
                        .toList()
                : names.stream().map(FaultSchedule::parseKind).toList();
        if (!hasNetwork && kinds.stream().anyMatch(Kind::needsNetwork)) {
            throw new IllegalArgumentException(
                    "network faults are unavailable on loopback; run bin/own-network to see what is missing");
        }
        return kinds;
    }

    private static Kind parseKind(String name) {
        try {
            return Kind.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "unknown fault '" + name + "'; expected one of "
                            + Arrays.toString(Kind.values()).toLowerCase(Locale.ROOT),
                    e);
        }
    }

    FaultEvent next() {
        if (remaining.isEmpty()) {
            List<Kind> shuffled = new ArrayList<>(round);
            for (int i = shuffled.size() - 1; i > 0; i--) {
                Collections.swap(shuffled, i, random.nextInt(i + 1));
            }
            remaining.addAll(shuffled);
        }
        scheduled.add(remaining.element());
        return FaultEvent.generate(remaining.remove(), random);
    }

    /** Returns the selected faults that destroy data and have not occurred yet, so that a short run also tests repair. */
    List<FaultEvent> remainingDamage() {
        return round.stream()
                .filter(kind -> kind.destroysData() && !scheduled.contains(kind))
                .map(kind -> FaultEvent.generate(kind, random))
                .toList();
    }
}
