package io.grape.benchmarks.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The workload that a client process runs against one cluster. Each combination of entry size and load level is one
 * trial.
 *
 * @param sizes entry sizes in bytes
 * @param rates open-loop rates in entries per second
 * @param windows closed-loop limits on entries in flight
 * @param shares open-loop rates as percentages of the highest closed-loop throughput
 * @param seconds duration of each trial
 * @param warmUpSeconds duration of the warm-up before the first trial
 * @param idle idle strategy of members and client: backoff, yield or busy-spin
 * @param mtuLength MTU in bytes for the Aeron-based systems
 */
public record Load(
        List<Integer> sizes,
        List<Integer> rates,
        List<Integer> windows,
        List<Integer> shares,
        double seconds,
        double warmUpSeconds,
        String idle,
        int mtuLength) {
    /**
     * Validates and copies the lists.
     *
     * @throws IllegalArgumentException if load percentages are given without a window
     */
    public Load {
        sizes = List.copyOf(sizes);
        rates = List.copyOf(rates);
        windows = List.copyOf(windows);
        shares = List.copyOf(shares);
        if (windows.isEmpty() && !shares.isEmpty()) {
            throw new IllegalArgumentException("load percentages require at least one window to measure saturation throughput");
        }
    }

    /**
     * Returns the load levels in execution order. Percentages come last because they depend on the closed-loop
     * results.
     */
    List<Offer> offers() {
        List<Offer> offers = new ArrayList<>();
        rates.forEach(rate -> offers.add(new Offer(Offer.Kind.RATE, rate)));
        windows.forEach(window -> offers.add(new Offer(Offer.Kind.WINDOW, window)));
        shares.forEach(share -> offers.add(new Offer(Offer.Kind.SHARE, share)));
        return offers;
    }

    /** Returns the planned duration of the warm-up and all trials, excluding connection time. */
    double totalSeconds() {
        return warmUpSeconds + sizes.size() * offers().size() * seconds;
    }

    List<String> arguments() {
        return List.of(
                text(sizes),
                text(rates),
                text(windows),
                text(shares),
                Double.toString(seconds),
                Double.toString(warmUpSeconds),
                idle,
                Integer.toString(mtuLength));
    }

    static Load of(List<String> arguments) {
        return new Load(
                numbers(arguments.get(0)),
                numbers(arguments.get(1)),
                numbers(arguments.get(2)),
                numbers(arguments.get(3)),
                Double.parseDouble(arguments.get(4)),
                Double.parseDouble(arguments.get(5)),
                arguments.get(6),
                Integer.parseInt(arguments.get(7)));
    }

    private static String text(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(",", "[", "]"));
    }

    private static List<Integer> numbers(String text) {
        String inner = text.substring(1, text.length() - 1);
        return inner.isEmpty()
                ? List.of()
                : Arrays.stream(inner.split(",", -1)).map(Integer::valueOf).toList();
    }
}
