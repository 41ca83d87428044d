package io.grape.store.apply;

import io.grape.store.ownership.ListedPoints;
import io.grape.codecs.BackPressure;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.ownership.OwnedShards;
import java.util.BitSet;

/** Checks that a group owns every point or shard that a write lists. */
final class Ownership {
    /** The table epoch of a retry whose earlier attempt may already be in the log. */
    private static final long CHECK_AT_APPLY_ONLY = 0;

    private Ownership() {}

    /** Like {@link #check}, but accepts a retry that must reach the log to learn the outcome of an earlier attempt. */
    @HotPath
    static ErrorCode checkBeforeAppend(RequestView request, ListedPoints points, OwnedShards group) {
        if (!group.throttled().isEmpty() && isThrottled(points, group)) {
            return BackPressure.MIGRATION.reject(request);
        }
        ErrorCode code = request.tableEpoch() == CHECK_AT_APPLY_ONLY ? ErrorCode.OK : check(points, group);
        // As for an Update, the client's next attempt has a new sequence number, so the log must record this outcome.
        return code == ErrorCode.NOT_OWNER && request.isChecked() ? ErrorCode.OK : code;
    }

    @HotPath
    private static boolean isThrottled(ListedPoints points, OwnedShards group) {
        for (int i = 0, count = points.count(); i < count; i++) {
            if (group.throttled().contains(points.shard(i, group))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns {@code OK}, or {@code NOT_OWNER} or {@code MIGRATING} for the first point that the group cannot write.
     */
    @HotPath
    static ErrorCode check(ListedPoints points, OwnedShards group) { for (int i = 0, count = points.count(); i < count; i++) { ErrorCode code = group.checkShard(points.shard(i, group));
            if (code != ErrorCode.OK) {
                return code;
            }
        }
        return ErrorCode.OK;
    }

    /** Returns {@code OK}, or the error for the first shard that the group cannot write. */
    static ErrorCode check(RequestView request, BitSet shards, OwnedShards group) {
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
}
