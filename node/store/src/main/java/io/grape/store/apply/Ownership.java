package io.grape.store.apply;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.platform.HotPath;
import io.grape.store.ownership.ListedPoints;
import io.grape.store.ownership.OwnedShards;
import java.util.BitSet;

/** Checks that a group owns every point or shard that a write lists, before the log and again in apply. Thread-safe. */
public final class Ownership {

    private Ownership() {}

    /**
     * Returns {@code OK}, or {@code NOT_OWNER} or {@code MIGRATING} for the first point that the group cannot write.
     */
    @HotPath
    public static ErrorCode check(ListedPoints points, OwnedShards group) {
        for (int i = 0, count = points.count(); i < count; i++) {
            ErrorCode code = group.checkShard(points.shard(i, group));
            if (code != ErrorCode.OK) {
                return code;
            }
        }
        return ErrorCode.OK;
    }

    /** Returns {@code OK}, or the error for the first shard that the group cannot write. */
    public static ErrorCode check(RequestView request, BitSet shards, OwnedShards group) {
        if (shards.length() > group.shardCount()) {
            return request.reject(
                    ErrorCode.MALFORMED_MESSAGE,
                    "the request names shard " + (shards.length() - 1) + ", but the cluster has " + group.shardCount()
                            + " shards; correct the client's encoder");
        }
        return shards.stream()
                .mapToObj(group::checkShard)
                .filter(code -> code != ErrorCode.OK)
                .findFirst()
                .orElse(ErrorCode.OK);
    }

    /** Returns the shards that an {@code Update} names. */
    public static BitSet shardsOf(RequestView update) {
        UpdateDecoder decoder = update.decode(new UpdateDecoder());
        byte[] bits = new byte[decoder.shardsLength()];
        decoder.getShards(bits, 0, bits.length);
        return BitSet.valueOf(bits);
    }
}
