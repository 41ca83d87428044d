package io.grape.benchmarks.chaos;

import io.grape.benchmarks.chaos.Episode.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * Generates a seeded sequence of faults. Each round contains every kind as many times as its weight, in random order,
 * so a run of a few minutes covers all kinds. Not thread-safe.
 */
final class Schedule {
    private final RandomGenerator random;
    private final List<Kind> round = new ArrayList<>();
    private final Deque<Kind> left = new ArrayDeque<>();

    /**
     * @param only fault kinds to include, or empty for all available kinds
     * @param hasNetwork whether each node has its own network namespace
     * @throws IllegalArgumentException if a kind is unknown or unavailable
     */
    Schedule(RandomGenerator random, List<String> only, boolean hasNetwork) {
        this.random = random;
        kinds(only, hasNetwork).forEach(kind -> round.addAll(Collections.nCopies(kind.weight(), kind)));
    }

    static List<Kind> kinds(List<String> only, boolean hasNetwork) {
        List<Kind> kinds = only.isEmpty()
                ? Arrays.stream(Kind.values())
                        .filter(kind -> hasNetwork || !kind.needsNetwork())
                        .toList()
                : only.stream().map(Schedule::kind).toList();
        if (!hasNetwork && kinds.stream().anyMatch(Kind::needsNetwork)) {
            throw new IllegalArgumentException(
                    "network faults are unavailable on loopback; run bin/own-network to see what is missing");
        }
        return kinds;
    }

    private static Kind kind(String name) {
        try {
            return Kind.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException unknown) {
            throw new IllegalArgumentException(
                    "unknown fault '" + name + "'; expected one of " + Arrays.toString(Kind.values()).toLowerCase(Locale.ROOT),
                    unknown);
        }
    }

    Episode next() {
        if (left.isEmpty()) {
            List<Kind> shuffled = new ArrayList<>(round);
            for (int i = shuffled.size() - 1; i > 0; i--) {
                Collections.swap(shuffled, i, random.nextInt(i + 1));
            }
            left.addAll(shuffled);
        }
        return Episode.draw(left.remove(), random);
    }
}
