package io.grape.store.checkpoint;

/**
 * When a checkpoint is taken, and how much of the log stays behind it.
 *
 * @param entries         entries applied since the last one from which another is due
 * @param journalBytes    bytes written to the journal since then from which another is due
 * @param intervalNs      time since then after which another is due if more was applied than the passing of time
 * @param minIntervalNs   least time between the begins of two, so that forces never follow one another without a pause
 * @param trailing        what is kept in the log although the checkpoint covers it, for followers that are a little behind
 */
public record CheckpointPolicy(
        long entries, long journalBytes, long intervalNs, long minIntervalNs, Trailing trailing) {
    /** So many groups have limits of their own. */
    private static final int PLACES = 1024;

    /** Of the limits, what the last of them lacks. */
    private static final double SPREAD = 1.0 / 3;

    /**
     * The lesser of both.
     *
     * @param entries      that stay
     * @param journalBytes that stay, what other groups wrote between them included
     */
    public record Trailing(long entries, long journalBytes) {
        /** Checks the values. */
        public Trailing {
            if (entries < 0 || journalBytes < 0) {
                throw new IllegalArgumentException("what stays cannot be negative: " + entries + ", " + journalBytes);
            }
        }
    }

    /** Checks the values. */
    public CheckpointPolicy {
        if (entries < 1 || journalBytes < 1 || intervalNs < 1 || minIntervalNs < 0) {
            throw new IllegalArgumentException("a checkpoint policy takes positive numbers: " + entries + ", "
                    + journalBytes + ", " + intervalNs + ", " + minIntervalNs);
        }
    }

    /**
     * Returns the policy of one group. All groups of a node count the same time and the same journal, so with the same limits they would force
     * their files at the same moment. Each comes a little sooner than the one before it, and none later than this policy says (docs/adr/0109).
     */
    public CheckpointPolicy staggered(int groupId) {
        double sooner = SPREAD * (groupId % PLACES) / PLACES;
        return new CheckpointPolicy(
                entries,
                journalBytes - (long) (sooner * journalBytes),
                intervalNs - (long) (sooner * intervalNs),
                minIntervalNs,
                trailing);
    }

    /** Whether a checkpoint is due. */
    boolean isDue(long entriesSince, long bytesSince, long nsSince) {
        return entriesSince > 0
                && nsSince >= minIntervalNs
                && (isLong(entriesSince, bytesSince) || nsSince >= intervalNs);
    }

    /** Whether the log since the last checkpoint is reason enough for another, whatever it holds. */
    boolean isLong(long entriesSince, long bytesSince) {
        return entriesSince >= entries || bytesSince >= journalBytes;
    }
}
