package io.grape.model.query;

import io.grape.model.PointId;
import io.grape.model.key.ShardKeySelector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads points by id, in request order. Unknown and repeated ids are dropped. If several of the selected shard keys
 * have a point with an id, all of those points are returned.
 *
 * @param ids the ids
 * @param withPayload payload fields to return
 * @param withVectors vectors to return
 * @param shardKey the shard keys to read; null for those of the client's view, which by default are all
 */
public record RetrieveRequest(
        List<PointId> ids,
        PayloadSelector withPayload,
        VectorSelector withVectors,
        @Nullable ShardKeySelector shardKey) {
    public RetrieveRequest {
        ids = List.copyOf(new LinkedHashSet<>(ids));
    }

    /** Creates a request that names no shard key. */
    public RetrieveRequest(List<PointId> ids, PayloadSelector withPayload, VectorSelector withVectors) {
        this(ids, withPayload, withVectors, null);
    }

    /** Reads payloads without vectors. */
    public static RetrieveRequest of(long... ids) {
        return of(PointId.list(ids));
    }
    /** Reads payloads without vectors. */
    public static RetrieveRequest of(List<PointId> ids) {
        return new RetrieveRequest(ids, PayloadSelector.ALL, VectorSelector.NONE);
    }
    /** Returns a copy that returns the selected payload fields. */
    public RetrieveRequest withPayload(PayloadSelector withPayload) {
        return new RetrieveRequest(ids, withPayload, withVectors, shardKey);
    }

    /** Returns a copy that returns the selected vectors. */
    public RetrieveRequest withVectors(VectorSelector withVectors) {
        return new RetrieveRequest(ids, withPayload, withVectors, shardKey);
    }

    /** Returns a copy that reads only the points of the selected shard keys. */
    public RetrieveRequest shardKey(@Nullable ShardKeySelector shardKey) {
        boolean isUnchanged = Objects.equals(shardKey, this.shardKey);
        return isUnchanged ? this : new RetrieveRequest(ids, withPayload, withVectors, shardKey);
    }
}
