package io.grape.shards.load;

/**
 * Load and size of a shard, on one node or aggregated across nodes.
 *
 * @param shard shard number
 * @param groupId owning group
 * @param shortTerm rates averaged over about ten seconds
 * @param longTerm rates averaged over about five minutes, used for planning
 * @param rows live points at the last count
 * @param deletedRows deleted or overwritten rows awaiting compaction, and those of dropped collections, at the last count
 * @param storedBytes size of vectors and payloads at the last count
 */
public record ShardLoad(
        int shard, int groupId, Rates shortTerm, Rates longTerm, long rows, long deletedRows, long storedBytes) {
    private static final double RELATIVE_TOLERANCE = 0.1;
    private static final double ABSOLUTE_TOLERANCE = 0.01;

    /** Rate changes below these values are too small to affect planning and are not reported. */
    private static final Rates NOISE_FLOOR = new Rates(1, 1, 4096, 100_000);

    /**
     * Per-second rates.
     *
     * @param reads lookups by id and searches
     * @param writes points upserted or deleted
     * @param bytes bytes written
     * @param cpuNs nanoseconds of CPU time
     */
    public record Rates(double reads, double writes, double bytes, double cpuNs) {
        /** All rates are zero. */
        public static final Rates NONE = new Rates(0, 0, 0, 0);

        /**
         * Combines the rates of two replicas. Reads and CPU time are summed. Writes use the maximum because every
         * replica applies the same writes.
         */
        public Rates plus(Rates other) {
            return new Rates(
                    reads + other.reads,
                    Math.max(writes, other.writes),
                    Math.max(bytes, other.bytes),
                    cpuNs + other.cpuNs);
        }
    }

    /** Returns a zero load for a shard with no measurements. */
    public static ShardLoad empty(int shard, int groupId) {
        return new ShardLoad(shard, groupId, Rates.NONE, Rates.NONE, 0, 0, 0);
    }

    /** Combines reports from two replicas. Sizes use the maximum because replicas store the same rows. */
    public ShardLoad plus(ShardLoad other) {
        return new ShardLoad(
                shard,
                groupId,
                shortTerm.plus(other.shortTerm),
                longTerm.plus(other.longTerm),
                Math.max(rows, other.rows),
                Math.max(deletedRows, other.deletedRows),
                Math.max(storedBytes, other.storedBytes));
    }

    /**
     * Returns whether this load should be reported again: the owner changed, or a rate or size changed by more than
     * 10% plus a noise floor.
     */
    public boolean differsSignificantlyFrom(ShardLoad reported) {
        return groupId != reported.groupId
                || differ((double) rows, (double) reported.rows)
                || differ((double) deletedRows, (double) reported.deletedRows)
                || differ((double) storedBytes, (double) reported.storedBytes)
                || ratesDiffer(shortTerm, reported.shortTerm)
                || ratesDiffer(longTerm, reported.longTerm);
    }

    private static boolean ratesDiffer(Rates current, Rates reported) {
        return differ(current.reads, reported.reads, NOISE_FLOOR.reads)
                || differ(current.writes, reported.writes, NOISE_FLOOR.writes)
                || differ(current.bytes, reported.bytes, NOISE_FLOOR.bytes)
                || differ(current.cpuNs, reported.cpuNs, NOISE_FLOOR.cpuNs);
    }

    private static boolean differ(double current, double reported) {
        return differ(current, reported, ABSOLUTE_TOLERANCE);
    }

    private static boolean differ(double current, double reported, double tolerance) {
        return Math.abs(current - reported)
                > RELATIVE_TOLERANCE * Math.max(Math.abs(current), Math.abs(reported)) + tolerance;
    }

    /** Returns whether all rates and sizes are zero. */
    public boolean isEmpty() {
        return rows == 0
                && deletedRows == 0
                && storedBytes == 0
                && shortTerm.equals(Rates.NONE)
                && longTerm.equals(Rates.NONE);
    }
}
