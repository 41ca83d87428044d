package io.grape.model.schema;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Vector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The vectors, payload indexes and settings of a collection.
 *
 * {@snippet :
 * CollectionSchema.of(384, Metric.COSINE).withVector("words", VectorSpec.bm25()).withIndex("year", IndexType.INTEGER);
 * }
 *
 * @param version assigned by the cluster and increased by every change; 0 before the collection is created
 * @param columns the named vectors, by ascending column id
 * @param nextColumnId id for the next vector that is added
 * @param indexes payload indexes, ordered by path
 * @param defaultEf search breadth of queries that specify none; 0 leaves the choice to the server
 * @param metadata application data about the collection
 * @param options the {@link StrictMode}, the {@link RecallTarget}, and Qdrant tuning options, which are stored and reported but have no effect
 * @param sharding what selects the shard of a point; no schema change alters it
 * @param expiryField the datetime field at whose time a point is deleted, or null; see {@link #withExpiry}
 */
public record CollectionSchema(
        long version,
        List<VectorColumn> columns,
        int nextColumnId,
        Map<PayloadPath, PayloadIndex> indexes,
        int defaultEf,
        ObjectNode metadata,
        ObjectNode options,
        Sharding sharding,
        @Nullable PayloadPath expiryField) {
    /** Maximum number of named vectors before feature version 5. Since then, only the size of a definition limits them. */
    public static final int BASELINE_MAX_VECTORS = 64;
    /** Maximum number of payload indexes. */
    public static final int MAX_INDEXES = 256;
    /** Maximum search breadth. */
    public static final int MAX_EF = 4096;

    public CollectionSchema {
        columns = List.copyOf(columns);
        indexes = Collections.unmodifiableMap(new LinkedHashMap<>(Checks.sorted(indexes)));
    }

    /** Returns a schema without vectors or indexes. */
    public static CollectionSchema empty() {
        return new CollectionSchema(
                0, List.of(), 0, Map.of(), 0, Payloads.empty(), Payloads.empty(), Sharding.BY_ID, null);
    }
    /** Returns a schema with a dense float32 default vector. */
    public static CollectionSchema of(int dimension, Metric metric) {
        return empty().withVector(Vector.DEFAULT_NAME, VectorSpec.dense(dimension, metric));
    }

    /** Returns the named vector, or null if there is none. */
    public @Nullable VectorColumn findColumn(String name) {
        // No iterator, because plain requests must not allocate.
        for (int i = 0; i < columns.size(); i++) {
            VectorColumn column = columns.get(i);
            if (column.name().equals(name)) {
                return column;
            }
        }
        return null;
    }

    /** Returns the default vector if it is dense, as plain requests require; otherwise null. */
    public @Nullable VectorColumn denseDefault() {
        VectorColumn column = findColumn(Vector.DEFAULT_NAME);
        return column != null && column.spec().kind() == VectorSpec.Kind.DENSE ? column : null;
    }

    /** Returns the named vector; throws {@link ModelException} with {@code UNKNOWN_VECTOR} if there is none. */
    public VectorColumn column(String name) {
        VectorColumn column = findColumn(name);
        if (column == null) {
            throw new ModelException(
                    ErrorCode.UNKNOWN_VECTOR,
                    ErrorDetails.about(name),
                    "the collection has no "
                            + (name.isEmpty() ? "default vector" : "vector named " + Checks.quote(name))
                            + "; use one of "
                            + columns.stream()
                                    .map(other -> Checks.quote(other.name()))
                                    .toList());
        }
        return column;
    }

    /** Returns a copy with a vector added. Repeating a definition changes nothing; a different one is rejected. */
    public CollectionSchema withVector(String name, VectorSpec spec) {
        VectorColumn existing = findColumn(name);
        if (existing != null) {
            if (existing.spec().options(spec.options()).equals(spec)) {
                return this;
            }
            throw ModelException.badRequest("vector " + Checks.quote(name)
                    + " already exists with a different definition; drop it first or choose another name");
        }
        List<VectorColumn> changed = new ArrayList<>(columns);
        changed.add(new VectorColumn(nextColumnId, name, spec));
        return new CollectionSchema(
                version, changed, nextColumnId + 1, indexes, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy in which the definition of each vector is replaced. */
    public CollectionSchema mapVectors(UnaryOperator<VectorSpec> mapper) {
        return withColumns(columns.stream()
                .map(column -> new VectorColumn(column.id(), column.name(), mapper.apply(column.spec())))
                .toList());
    }

    /** Returns a copy without the named vector, which need not exist. */
    public CollectionSchema withoutVector(String name) {
        return withColumns(
                columns.stream().filter(column -> !column.name().equals(name)).toList());
    }

    CollectionSchema withColumns(List<VectorColumn> changed) {
        return new CollectionSchema(
                version, changed, nextColumnId, indexes, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy with an index that replaces any other on the same path. */
    public CollectionSchema withIndex(String path, IndexType type) {
        return withIndex(path, PayloadIndex.of(type));
    }

    /** Returns a copy with an index that replaces any other on the same path. */
    public CollectionSchema withIndex(String path, PayloadIndex index) {
        Map<PayloadPath, PayloadIndex> changed = new HashMap<>(indexes);
        changed.put(PayloadPath.parseStored(path), index);
        return new CollectionSchema(
                version, columns, nextColumnId, changed, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy without the index on {@code path}, which need not exist. */
    public CollectionSchema withoutIndex(String path) {
        Map<PayloadPath, PayloadIndex> changed = new HashMap<>(indexes);
        changed.remove(PayloadPath.parseStored(path));
        return new CollectionSchema(
                version, columns, nextColumnId, changed, defaultEf, metadata, options, sharding, expiryField);
    }
    /**
     * Returns a copy whose points are deleted soon after the datetime at {@code path}. Points without one never expire.
     * The field gets a datetime index if it has none, and must not have an index of another type.
     */
    public CollectionSchema withExpiry(String path) {
        PayloadPath field = PayloadPath.parseStored(path);
        return (indexes.containsKey(field) ? this : withIndex(path, IndexType.DATETIME)).withExpiryField(field);
    }

    /** Returns a copy whose points do not expire. The field keeps its index. */
    public CollectionSchema withoutExpiry() {
        return withExpiryField(null);
    }

    private CollectionSchema withExpiryField(@Nullable PayloadPath expiryField) {
        return new CollectionSchema(
                version, columns, nextColumnId, indexes, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy with the given version. */
    public CollectionSchema version(long version) {
        return new CollectionSchema(
                version, columns, nextColumnId, indexes, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy with the given default search breadth. */
    public CollectionSchema defaultEf(int defaultEf) {
        return new CollectionSchema(
                version, columns, nextColumnId, indexes, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy with the given sharding, for a collection that is yet to be created. */
    public CollectionSchema sharding(Sharding sharding) {
        return new CollectionSchema(
                version, columns, nextColumnId, indexes, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy with the given metadata. */
    public CollectionSchema metadata(ObjectNode metadata) {
        return new CollectionSchema(
                version, columns, nextColumnId, indexes, defaultEf, metadata, options, sharding, expiryField);
    }

    /** Returns a copy with the given tuning options. */
    public CollectionSchema options(ObjectNode options) {
        return new CollectionSchema(
                version, columns, nextColumnId, indexes, defaultEf, metadata, options, sharding, expiryField);
    }
}
