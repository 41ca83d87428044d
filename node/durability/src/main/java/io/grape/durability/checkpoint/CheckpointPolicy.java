package io.grape.durability.checkpoint;

/**
 * Determines when to take a checkpoint and how much of the log to retain. Thresholds count from the previous
 * checkpoint, and are upper bounds: {@link RestartWork} and {@link CheckpointTurns} may cause an earlier one.
 *
 * @param entries number of applied entries that triggers a checkpoint
 * @param journalBytes journal growth that triggers a checkpoint
 * @param intervalNs time that triggers a checkpoint, if entries other than {@code TimeAdvance} were applied
 * @param minIntervalNs minimum time between checkpoint starts, which prevents back-to-back syncs
 * @param trailing log retained before the checkpoint index for slightly lagging followers
 */
public record CheckpointPolicy(
        long entries, long journalBytes, long intervalNs, long minIntervalNs, Trailing trailing) {
    /** A limit of at most this many entries is exact, because {@code minIntervalNs} would make replicas miss turns. */
    private static final long MAX_EXACT_ENTRIES = 1_000;

    /** Number of distinct stagger offsets. */
    private static final int STAGGER_SLOTS = 1024;

    /** Maximum fraction by which staggering lowers a threshold. */
    private static final double MAX_STAGGER_FRACTION = 1.0 / 3;

    /**
     * Limits the log retained before a checkpoint. The smaller limit applies.
     *
     * @param entries maximum number of entries
     * @param journalBytes maximum journal span, including interleaved records of other groups
     */
    public record Trailing(long entries, long journalBytes) {
        /** Validates the limits. */
        public Trailing {
            if (entries < 0 || journalBytes < 0) {
                throw new IllegalArgumentException(
                        "trailing limits must not be negative: entries=" + entries + ", journalBytes=" + journalBytes);
            }
        }
    }

    /** Validates the thresholds. */
    public CheckpointPolicy {
        if (entries < 1 || journalBytes < 1 || intervalNs < 1 || minIntervalNs < 0) {
            throw new IllegalArgumentException(
                    "checkpoint thresholds must be positive and minIntervalNs non-negative: entries=" + entries
                            + ", journalBytes=" + journalBytes + ", intervalNs=" + intervalNs + ", minIntervalNs="
                            + minIntervalNs);
        }
    }

    /**
     * Returns this policy with thresholds lowered slightly according to the group id. A node's groups share a clock
     * and a journal, so equal thresholds would make them all sync at once.
     */
    public CheckpointPolicy staggered(int groupId) {
        double reduction = MAX_STAGGER_FRACTION * (groupId % STAGGER_SLOTS) / STAGGER_SLOTS;
        return new CheckpointPolicy(
                entries,
                journalBytes - (long) (reduction * journalBytes),
                intervalNs - (long) (reduction * intervalNs),
                minIntervalNs,
                trailing);
    }

    /** Returns the fraction of the nearest threshold that has been reached. A checkpoint is due at 1. */
    double progress(long entriesSince, long bytesSince, long elapsedNs) {
        double logProgress = Math.max((double) entriesSince / entries, (double) bytesSince / journalBytes);
        return Math.max(logProgress, (double) elapsedNs / intervalNs);
    }

    /** Returns whether a replica may checkpoint before a threshold, at its turn. */
    boolean allowsTurns() {
        return entries > MAX_EXACT_ENTRIES;
    }

    /** Returns whether log growth alone requires a checkpoint, regardless of the entry types. */
    boolean exceedsLogLimit(long entriesSince, long bytesSince) {
        return entriesSince >= entries || bytesSince >= journalBytes;
    }
}
