package io.grape.ingest;

import java.nio.file.Path;

/**
 * Result of an import.
 *
 * @param rows rows in the file
 * @param points points committed by this run and earlier runs
 * @param inserted points whose id did not exist
 * @param rejected rows rejected as invalid
 * @param batches total number of batches
 * @param duplicates writes that were already committed and were deduplicated
 * @param resumedFromRow zero-based row at which this run started
 * @param runPoints points committed by this run
 * @param elapsedNs duration of this run
 * @param lastP99Ns p99 search latency in the last measurement window, or 0 if not measured
 * @param rejectsFile file that lists the rejected rows, if there are any
 * @param deleted points that {@link Import#deleteMissing} removed
 */
public record IngestResult(
        long rows,
        long points,
        long inserted,
        long rejected,
        long batches,
        long duplicates,
        long resumedFromRow,
        long runPoints,
        long elapsedNs,
        long lastP99Ns,
        Path rejectsFile,
        long deleted) {
    /** Returns the number of points that replaced one with the same id. */
    public long replaced() {
        return points - inserted;
    }

    /** Returns this run's throughput in points per second. */
    public double pointsPerSecond() {
        return runPoints * 1e9 / elapsedNs;
    }

    /** Returns a copy whose per-run values cover all attempts since the given position. */
    IngestResult since(IngestCheckpoint.Boundary start, long totalElapsedNs) {
        return new IngestResult(
                rows,
                points,
                inserted,
                rejected,
                batches,
                duplicates,
                start.rows(),
                points - start.points(),
                totalElapsedNs,
                lastP99Ns,
                rejectsFile,
                deleted);
    }

    IngestResult withDeleted(long count) {
        return new IngestResult(
                rows,
                points,
                inserted,
                rejected,
                batches,
                duplicates,
                resumedFromRow,
                runPoints,
                elapsedNs,
                lastP99Ns,
                rejectsFile,
                count);
    }
}
