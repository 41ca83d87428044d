package io.grape.benchmarks.replication;

import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * Holds the medians of a run against what was asked of replication, and counts where it was met.
 *
 * <table>
 * <caption>The bars</caption>
 * <tr><th>of</th><th>bar</th><th>in</th></tr>
 * <tr><td>p50</td><td>0.6 of the peer's with {@code force}, else 0.8</td><td>windows, and rates that the peer holds</td></tr>
 * <tr><td>p99</td><td>0.8 of the peer's</td><td>the same</td></tr>
 * <tr><td>entries a second</td><td>1.5 times the peer's</td><td>windows, with entries of 512 B and 1 KiB</td></tr>
 * <tr><td>p99</td><td>50 ms</td><td>rates, and shares of saturation up to 80 %</td></tr>
 * </table>
 *
 * <p>A cell in which one of our entries was not acknowledged, in any round, misses all of its bars. One thread.
 */
final class ReplicationBars {
    private static final double P50_FORCED = 0.6;
    private static final double LATENCY = 0.8;
    private static final double THROUGHPUT = 1.5;
    private static final Set<Integer> THROUGHPUT_SIZES = Set.of(512, 1024);
    private static final int LONGEST_P99_MS = 50;
    private static final int GREATEST_SHARE = 80;

    /** Of a rate, what must come through for it to count as held. */
    private static final double HELD = 0.95;

    private static final List<Column> COLUMNS = List.of(
            Column.lower("p50, of the peer's", 2),
            Column.lower("p99, of the peer's", 2),
            Column.higher("entries/s, of the peer's", 2),
            Column.lower("own p99 ms", 1),
            Column.lower("bars missed", 0));

    private final Report report;
    private final double p50Bar;
    private final Map<String, List<Boolean>> verdicts = new LinkedHashMap<>();

    /**
     * @param judged name of the contender
     * @param policy force or none
     */
    ReplicationBars(String judged, String policy) {
        this.report = new Report("Replication against its bars: " + judged, COLUMNS)
                .fact("the peer", "Aeron Cluster; a ratio is one of medians");
        this.p50Bar = policy.equals("force") ? P50_FORCED : LATENCY;
    }

    /**
     * Judges one cell.
     *
     * @param ours   its rounds, one at least
     * @param theirs the peer's rounds of the same; none if it did not run
     */
    void add(List<CellLine> ours, List<CellLine> theirs) {
        int size = ours.getFirst().size();
        Offer offer = ours.getFirst().offer();
        boolean isWindow = offer.kind() == Offer.Kind.WINDOW;
        List<CellLine> peer = isComparable(offer, theirs) ? theirs : List.of();
        double p50 = latencyMs(ours, 50) / latencyMs(peer, 50);
        double p99 = latencyMs(ours, 99) / latencyMs(peer, 99);
        double throughput =
                isWindow ? median(ours, CellLine::perSecond) / median(peer, CellLine::perSecond) : Double.NaN;

        Map<String, Boolean> bars = new LinkedHashMap<>();
        if (!peer.isEmpty()) {
            bars.put("p50 at most " + p50Bar + " of the peer's", p50 <= p50Bar);
            bars.put("p99 at most " + LATENCY + " of the peer's", p99 <= LATENCY);
            if (isWindow && THROUGHPUT_SIZES.contains(size)) {
                bars.put("throughput at least " + THROUGHPUT + " times the peer's", throughput >= THROUGHPUT);
            }
        }
        if (offer.kind() == Offer.Kind.RATE || (!isWindow && offer.amount() <= GREATEST_SHARE)) {
            bars.put("p99 at most " + LONGEST_P99_MS + " ms", latencyMs(ours, 99) <= LONGEST_P99_MS);
        }
        if (ours.stream().anyMatch(round -> round.failed() > 0)) {
            bars.replaceAll((_, _) -> false);
        }
        bars.forEach(this::count);
        int missed = (int) bars.values().stream().filter(isMet -> !isMet).count();
        report.row(size + " B, " + offer.title(), p50, p99, throughput, latencyMs(ours, 99), missed);
    }

    /** Returns a row for each cell so far, and a fact for each bar. */
    Report report() {
        return report;
    }

    private void count(String bar, boolean isMet) {
        List<Boolean> cells = verdicts.computeIfAbsent(bar, _ -> new ArrayList<>());
        cells.add(isMet);
        report.fact(bar, "in " + cells.stream().filter(each -> each).count() + " cells of " + cells.size());
    }

    /** Beside a queue that grows without end any latency looks good; a share is another rate for each. */
    private static boolean isComparable(Offer offer, List<CellLine> theirs) {
        return switch (offer.kind()) {
            case RATE -> median(theirs, CellLine::perSecond) >= HELD * offer.amount();
            case WINDOW -> true;
            case SHARE -> false;
        };
    }

    private static double latencyMs(List<CellLine> rounds, double percentile) {
        return median(rounds, round -> round.latencyNs().getValueAtPercentile(percentile) / 1e6);
    }

    private static double median(List<CellLine> rounds, ToDoubleFunction<CellLine> figure) {
        return Report.median(rounds.stream().mapToDouble(figure).toArray());
    }
}
