package io.grape.ingest;

import com.google.common.hash.Hashing;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardTable;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Partitions points into lanes, one for each group that owns shards in a given shard table. The points of a batch
 * that share a lane form one write, and the lane index is part of that write's sequence number. Immutable.
 *
 * @param groups the group of each lane, in ascending order
 * @param digest identifies the shard assignment
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or shared
record IngestLanes(ShardTable table, int[] groups, String digest) {
    /** Largest lane count for which two batches fit in the cluster's deduplication window. */
    static final int MAX_LANES = 128;

    /**
     * Creates the lanes for a shard table.
     *
     * @param table current shard assignment
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if more than {@value #MAX_LANES} groups own shards
     */
    static IngestLanes of(ShardTable table) {
        int[] owners = new int[table.shardCount()];
        for (int shard = 0; shard < owners.length; shard++) {
            owners[shard] = table.groupOf(shard);
        }
        int[] groups = Arrays.stream(owners).distinct().sorted().toArray();
        if (groups.length > MAX_LANES) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the cluster has " + groups.length + " data groups, but grape ingest supports at most "
                            + MAX_LANES);
        }
        return new IngestLanes(table, groups, digest(owners));
    }

    private static String digest(int[] owners) {
        ByteBuffer bytes = ByteBuffer.allocate(owners.length * Integer.BYTES);
        bytes.asIntBuffer().put(owners);
        return Hashing.sha256().hashBytes(bytes.array()).toString().substring(0, 32);
    }

    /** Returns the number of lanes. */
    int count() {
        return groups.length;
    }

    /** Returns the lane of a point. */
    int laneOf(int collectionId, long idHigh, long idLow) {
        return Arrays.binarySearch(groups, table.groupOf(table.shardOf(collectionId, idHigh, idLow)));
    }
}
