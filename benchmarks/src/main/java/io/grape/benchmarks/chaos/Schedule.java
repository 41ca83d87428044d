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
 * Which episodes come, drawn from a seed: in each round every kind as often as it weighs, in an order of chance, so that no run of some
 * minutes goes without one.
 */
final class Schedule {
    private final RandomGenerator random;
    private final List<Kind> round = new ArrayList<>();
    private final Deque<Kind> left = new ArrayDeque<>();

    /**
     * @param only       these kinds, by name; all that can be had if there are none
     * @param hasNetwork whether the nodes have hosts of their own
     * @throws IllegalArgumentException if a kind is unknown or cannot be had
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
                    "on loopback there are no faults of the network; bin/own-network says what this machine lacks");
        }
        return kinds;
    }

    private static Kind kind(String name) {
        try {
            return Kind.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException unknown) {
            throw new IllegalArgumentException(
                    "no fault '" + name + "'; there are "
                            + Arrays.toString(Kind.values()).toLowerCase(Locale.ROOT),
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
