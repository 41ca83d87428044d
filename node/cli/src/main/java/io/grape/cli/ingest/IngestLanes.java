package io.grape.cli.ingest;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardTable;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Divides points into lanes: one for each group that owned shards when it was made. The points of a batch that are in one lane make one
 * write, whose place among the lanes is part of its sequence.
 */
final class IngestLanes {
    /** With more there would be no room for two batches among the writes whose outcomes the cluster remembers. */
    static final int MOST = 128;

    private final ShardTable table;
    private final int[] laneOfGroup;
    private final int count;
    private final String digest;

    private IngestLanes(ShardTable table, int[] laneOfGroup, int count, String digest) {
        this.table = table;
        this.laneOfGroup = laneOfGroup;
        this.count = count;
        this.digest = digest;
    }

    /**
     * @param table who owns what now
     * @throws GrapeException INVALID_CONFIGURATION if more than {@value #MOST} groups own shards
     */
    static IngestLanes of(ShardTable table) {
        int[] owners = new int[table.shardCount()];
        for (int shard = 0; shard < owners.length; shard++) {
            owners[shard] = table.groupOf(shard);
        }
        int[] groups = Arrays.stream(owners).distinct().sorted().toArray();
        if (groups.length > MOST) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    groups.length + " groups own points; grape ingest keeps its promise for up to " + MOST);
        }
        int[] laneOfGroup = new int[groups[groups.length - 1] + 1];
        for (int lane = 0; lane < groups.length; lane++) {
            laneOfGroup[groups[lane]] = lane;
        }
        return new IngestLanes(table, laneOfGroup, groups.length, digest(owners));
    }

    private static String digest(int[] owners) {
        ByteBuffer bytes = ByteBuffer.allocate(owners.length * Integer.BYTES);
        bytes.asIntBuffer().put(owners);
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes.array());
            return HexFormat.of().formatHex(digest, 0, 16);
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException("every Java platform has SHA-256", absent);
        }
    }

    /** Returns how many lanes there are. */
    int count() {
        return count;
    }

    /** Returns what tells this division from any other. */
    String digest() {
        return digest;
    }

    /** Returns the lane of a point. */
    int laneOf(int collectionId, long idMost, long idLeast) {
        return laneOfGroup[table.groupOf(table.shardOf(collectionId, idMost, idLeast))];
    }
}
