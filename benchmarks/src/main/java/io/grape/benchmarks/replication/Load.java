package io.grape.benchmarks.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a client process is to do with one cluster.
 *
 * @param sizes   bytes of an entry
 * @param rates   entries a second, open loop
 * @param windows entries in flight, closed loop
 * @param shares  percent of the most that any of the windows took, open loop
 * @param seconds of each cell, after a warm-up before the first one
 * @param warmUpSeconds  before the first cell
 * @param idle    backoff, yield or busy-spin, for members and client
 * @param mtuLength bytes of the longest datagram of those that use Aeron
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
     * Copies the lists.
     *
     * @throws IllegalArgumentException if there are shares and no window that tells of what
     */
    public Load {
        sizes = List.copyOf(sizes);
        rates = List.copyOf(rates);
        windows = List.copyOf(windows);
        shares = List.copyOf(shares);
        if (windows.isEmpty() && !shares.isEmpty()) {
            throw new IllegalArgumentException("shares of saturation need a window that finds it");
        }
    }

    /** Returns the cells of one size, in the order in which they are run: shares after the windows. */
    List<Offer> offers() {
        List<Offer> offers = new ArrayList<>();
        rates.forEach(rate -> offers.add(new Offer(Offer.Kind.RATE, rate)));
        windows.forEach(window -> offers.add(new Offer(Offer.Kind.WINDOW, window)));
        shares.forEach(share -> offers.add(new Offer(Offer.Kind.SHARE, share)));
        return offers;
    }

    /** Returns how long the warm-up and all cells take at most, without connecting. */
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
