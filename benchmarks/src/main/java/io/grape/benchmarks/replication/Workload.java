package io.grape.benchmarks.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The workload that a client process runs against one cluster. Each combination of entry size and load level is one
 * trial.
 *
 * @param entrySizes entry sizes in bytes
 * @param rates open-loop rates in entries per second
 * @param windows closed-loop limits on entries in flight
 * @param loadPercents open-loop rates as percentages of the highest closed-loop throughput
 * @param seconds duration of each trial
 * @param warmUpSeconds duration of the warm-up before the first trial
 * @param idleStrategy idle strategy of members and client: backoff, yield or busy-spin
 * @param mtuLength MTU in bytes for the Aeron-based systems
 */
public record Workload(
        List<Integer> entrySizes,
        List<Integer> rates,
        List<Integer> windows,
        List<Integer> loadPercents,
        double seconds,
        double warmUpSeconds,
        String idleStrategy,
        int mtuLength) {
    /**
     * Validates and copies the lists.
     *
     * @throws IllegalArgumentException if load percentages are given without a window
     */
    public Workload {
        entrySizes = List.copyOf(entrySizes);
        rates = List.copyOf(rates);
        windows = List.copyOf(windows);
        loadPercents = List.copyOf(loadPercents);
        if (windows.isEmpty() && !loadPercents.isEmpty()) {
            throw new IllegalArgumentException(
                    "load percentages require at least one window to measure saturation throughput");
        }
    }

    /**
     * Returns the load levels in execution order. Percentages come last because they depend on the closed-loop
     * results.
     */
    List<LoadLevel> levels() {
        List<LoadLevel> levels = new ArrayList<>();
        rates.forEach(rate -> levels.add(new LoadLevel(LoadLevel.Kind.RATE, rate)));
        windows.forEach(window -> levels.add(new LoadLevel(LoadLevel.Kind.WINDOW, window)));
        loadPercents.forEach(percent -> levels.add(new LoadLevel(LoadLevel.Kind.SATURATION_PERCENT, percent)));
        return levels;
    }

    /** Returns the planned duration of the warm-up and all trials, excluding connection time. */
    double totalSeconds() {
        return warmUpSeconds + entrySizes.size() * levels().size() * seconds;
    }

    List<String> toArguments() {
        return List.of(
                formatList(entrySizes),
                formatList(rates),
                formatList(windows),
                formatList(loadPercents),
                Double.toString(seconds),
                Double.toString(warmUpSeconds),
                idleStrategy,
                Integer.toString(mtuLength));
    }

    static Workload parse(List<String> arguments) {
        return new Workload(
                parseList(arguments.get(0)),
                parseList(arguments.get(1)),
                parseList(arguments.get(2)),
                parseList(arguments.get(3)),
                Double.parseDouble(arguments.get(4)),
                Double.parseDouble(arguments.get(5)),
                arguments.get(6),
                Integer.parseInt(arguments.get(7)));
    }

    private static String formatList(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(",", "[", "]"));
    }

    private static List<Integer> parseList(String text) {
        String inner = text.substring(1, text.length() - 1);
        return inner.isEmpty()
                ? List.of()
                : Arrays.stream(inner.split(",", -1)).map(Integer::valueOf).toList();
    }
}
