package io.grape.client.collection;

import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.MeasuredRecall;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes a collection at one moment, and identifies it in requests. Obtain it once from
 * {@link io.grape.client.CollectionClient#info} and reuse it. It stays bound to that
 * collection even if the name or alias later moves; {@link io.grape.client.GrapeClient#collection(String)} follows the name instead.
 *
 * <p>Indexes are built in the background. Their progress affects the speed of reads, but never hides a point.
 *
 * @param definition the id, names and schema
 * @param points number of points
 * @param unindexedVectors number of vectors that the group leaders have yet to add to their graphs
 * @param unindexedPayloads number of rows that the group leaders have yet to add to their payload indexes
 * @param automaticIndexes sorted paths of the payload fields that some group leader indexes because filters scanned them
 * @param bytes stored size of one copy of the points, without indexes
 * @param recall what the group leaders have measured of the searches that they served; of several groups, the worst
 * @param callerKeys the shard keys to which the client's API key or token is limited, or none if it has all. With a limit,
 *     {@code points} counts only these keys, and the other counts are 0.
 */
public record CollectionInfo(
        CollectionDefinition definition,
        long points,
        long unindexedVectors,
        long unindexedPayloads,
        List<String> automaticIndexes,
        long bytes,
        List<MeasuredRecall> recall,
        List<ShardKey> callerKeys) {
    /** Describes a collection without automatic indexes, a size or audited searches. */
    public CollectionInfo(CollectionDefinition definition, long points, long unindexedVectors, long unindexedPayloads) {
        this(definition, points, unindexedVectors, unindexedPayloads, List.of(), 0, List.of(), List.of());
    }
    /** Returns the shard key that the client's writes need not name, because it is limited to that one; otherwise null. */
    public @Nullable ShardKey impliedShardKey() {
        return callerKeys.size() == 1 ? callerKeys.getFirst() : null;
    }

    /** Returns the id, which the cluster never reuses and a rename does not affect. */
    public int id() {
        return definition.id();
    }
    /** Returns the collection's own name, even if it was looked up by an alias. */
    public String name() {
        return definition.name();
    }
    /** Returns the aliases that point at the collection, sorted. */
    public List<String> aliases() {
        return definition.aliases();
    }
    /** Returns the schema. */
    public CollectionSchema schema() {
        return definition.schema();
    }
    /** Returns the dimension of the default vector, or 0 if that is absent or not dense. */
    public int dimension() {
        VectorColumn vector = schema().denseDefault();
        return vector == null ? 0 : vector.spec().dimension();
    }
    /** Returns the metric of the default vector; throws with {@code UNKNOWN_VECTOR} if there is none. */
    public Metric metric() {
        return schema().column(Vector.DEFAULT_NAME).spec().metric();
    }
}
