package io.grape.vectors.recall;

/**
 * The recall of one kind of search in one column, as recent audits measured it.
 *
 * @param margin twice the standard error of the recall
 * @param audits number of queries audited so far
 * @param ef the candidate list size that searches use, unless a scan is cheaper
 * @param isCapped whether even {@link Calibration#MAX_EFFORT} misses the target
 */
public record RecallEstimate(
        int columnId, SearchKind kind, double recall, double margin, long audits, int ef, boolean isCapped) {}
