package io.grape.shards.load;

/**
 * Load and size of a shard, on one node or aggregated across nodes.
 *
 * @param shard shard number
 * @param groupId owning group
 * @param now rates averaged over about ten seconds
 * @param usual rates averaged over about five minutes, used for planning
 * @param rows live points at the last count
 * @param deletedRows deleted or overwritten rows awaiting compaction at the last count
 * @param heldBytes size of vectors and payloads at the last count
 */
public record ShardLoad(int shard, int groupId, Rates now, Rates usual, long rows, long deletedRows, long heldBytes) {
    private static final double LEAST_PART = 0.1;
    private static final double LEAST = 0.01;

    /** Rate changes below these values are too small to affect planning and are not reported. */
    private static final Rates LEAST_WORK = new Rates(1, 1, 4096, 100_000);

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
    public static ShardLoad none(int shard, int groupId) {
        return new ShardLoad(shard, groupId, Rates.NONE, Rates.NONE, 0, 0, 0);
    }

    /** Combines reports from two replicas. Sizes use the maximum because replicas store the same rows. */
    public ShardLoad plus(ShardLoad other) {
        return new ShardLoad(
                shard,
                groupId,
                now.plus(other.now),
                usual.plus(other.usual),
                Math.max(rows, other.rows),
                Math.max(deletedRows, other.deletedRows),
                Math.max(heldBytes, other.heldBytes));
    }

    /**
     * Returns whether this load should be reported again: the owner changed, or a rate or size changed by more than
     * 10% plus a noise floor.
     */
    public boolean isNewsAfter(ShardLoad told) {
        return groupId != told.groupId
                || differ((double) rows, (double) told.rows)
                || differ((double) deletedRows, (double) told.deletedRows)
                || differ((double) heldBytes, (double) told.heldBytes)
                || isNews(now, told.now)
                || isNews(usual, told.usual);
    }

    private static boolean isNews(Rates now, Rates told) {
        return differ(now.reads, told.reads, LEAST_WORK.reads)
                || differ(now.writes, told.writes, LEAST_WORK.writes)
                || differ(now.bytes, told.bytes, LEAST_WORK.bytes)
                || differ(now.cpuNs, told.cpuNs, LEAST_WORK.cpuNs);
    }

    private static boolean differ(double now, double told) {
        return differ(now, told, LEAST);
    }

    private static boolean differ(double now, double told, double least) {
        return Math.abs(now - told) > LEAST_PART * Math.max(Math.abs(now), Math.abs(told)) + least;
    }

    /** Returns whether all rates and sizes are zero. */
    public boolean isNone() {
        return rows == 0 && deletedRows == 0 && heldBytes == 0 && now.equals(Rates.NONE) && usual.equals(Rates.NONE);
    }
}
