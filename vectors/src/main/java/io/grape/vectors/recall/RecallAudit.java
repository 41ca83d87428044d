package io.grape.vectors.recall;

import io.grape.platform.HotPath;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;

/**
 * Holds the searches of one column to their recall target. They ask for their {@link #effort} and {@link #offer} their queries, and
 * one thread compares some of those with exact results. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // the ordinals index arrays in memory only
public final class RecallAudit {
    private static final SearchKind[] KINDS = SearchKind.values();

    /** Later results have steadier scores, and most searches have this one whatever their limit. */
    private static final int OBSERVED_RANK = 10;

    private final int columnId;
    private final Calibration[] calibrations;
    private final QuerySamples[] samples = new QuerySamples[KINDS.length];
    private int nextKind;

    /** Starts without audits. */
    public RecallAudit(int columnId) {
        this(columnId, Arrays.stream(KINDS).map(_ -> new Calibration()).toArray(Calibration[]::new));
    }

    private RecallAudit(int columnId, Calibration[] calibrations) {
        this.columnId = columnId;
        this.calibrations = calibrations;
        Arrays.setAll(samples, _ -> new QuerySamples());
    }

    /** Returns the audit for a compacted copy of the store. It shares the calibrations, but not the samples, whose filters name rows. */
    public RecallAudit successor() {
        return new RecallAudit(columnId, calibrations);
    }

    /** Returns the multiple of the default {@code ef} that a search needs. */
    @HotPath
    public double effort(int k, SearchParameters parameters) {
        double target = parameters.recallTarget();
        if (target == SearchParameters.NO_TARGET) {
            return 1;
        }
        RowFilter filter = parameters.filter();
        double effort = calibrations[SearchKind.of(k, filter != null).ordinal()].effort(target);
        // Such a search is not audited, because finding its exact results would read every payload.
        return filter != null && !filter.isExact()
                ? Math.max(
                        Math.max(1, effort),
                        calibrations[SearchKind.of(k, false).ordinal()].effort(target))
                : effort;
    }

    /**
     * Offers an approximate search for auditing.
     *
     * @param length size of the query vectors
     * @param defaultEf its {@code ef} at an effort of 1
     */
    @HotPath
    public void offer(
            DirectBuffer query, int offset, int length, int k, int defaultEf, SearchParameters parameters, Hits hits) {
        if (isCalibrated(parameters)) {
            int kind = SearchKind.of(k, parameters.filter() != null).ordinal();
            calibrations[kind].observe(observedScore(hits));
            samples[kind].offer(query, offset, length, k, defaultEf, parameters, !calibrations[kind].isSettled());
        }
    }

    /** Returns whether a search is unlike those that its {@link #effort} was measured on. */
    @HotPath
    public boolean isUnusual(int k, SearchParameters parameters, Hits hits) {
        return isCalibrated(parameters)
                && calibrations[SearchKind.of(k, parameters.filter() != null).ordinal()].isUnusual(observedScore(hits));
    }

    @HotPath
    private static boolean isCalibrated(SearchParameters parameters) {
        RowFilter filter = parameters.filter();
        return parameters.recallTarget() != SearchParameters.NO_TARGET
                && parameters.ef() == SearchParameters.DEFAULT_EF
                && parameters.effort() == 1
                && (filter == null || filter.isExact());
    }

    @HotPath
    private static float observedScore(Hits hits) {
        return hits.count() > 0 ? hits.score(Math.min(OBSERVED_RANK, hits.count()) - 1) : Float.NaN;
    }

    /** Returns whether a sample awaits its audit; with {@code isUrgent}, one whose calibration has not settled. */
    public boolean hasSample(boolean isUrgent) {
        for (int kind = 0; kind < KINDS.length; kind++) {
            if (hasSample(kind, isUrgent)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasSample(int kind, boolean isUrgent) {
        return !samples[kind].isEmpty() && !(isUrgent && calibrations[kind].isSettled());
    }

    /** Passes on such a sample, if there is one, and the calibration to which its audit belongs. The kinds take turns. */
    public void auditNext(boolean isUrgent, BiConsumer<QuerySample, Calibration> auditor) {
        for (int i = 0; i < KINDS.length; i++) {
            int kind = nextKind;
            nextKind = (kind + 1) % KINDS.length;
            QuerySample sample = hasSample(kind, isUrgent) ? samples[kind].take(!calibrations[kind].isSettled()) : null;
            if (sample != null) {
                auditor.accept(sample, calibrations[kind]);
                return;
            }
        }
    }

    /** Returns an estimate for each kind of search that has been audited. */
    public List<RecallEstimate> estimates() {
        return Arrays.stream(KINDS)
                .map(kind -> calibrations[kind.ordinal()].estimate(columnId, kind))
                .filter(Objects::nonNull)
                .toList();
    }
}
