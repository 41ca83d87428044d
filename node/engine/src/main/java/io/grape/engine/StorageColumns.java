package io.grape.engine;

import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.platform.HotPath;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import java.util.List;
import java.util.stream.Stream;

/** Converts schemas to the types of the vectors module, which does not depend on the model. */
public final class StorageColumns {
    private StorageColumns() {}

    /** Converts a schema's metric to the vectors module's metric. */
    @HotPath
    public static io.grape.vectors.model.Metric metric(Metric metric) {
        return switch (metric) {
            case DOT -> io.grape.vectors.model.Metric.DOT;
            case COSINE -> io.grape.vectors.model.Metric.COSINE;
            case EUCLIDEAN -> io.grape.vectors.model.Metric.EUCLIDEAN;
            case MANHATTAN -> io.grape.vectors.model.Metric.MANHATTAN;
        };
    }

    /** Returns the storage column of a named vector. */
    public static Column column(VectorColumn vector) {
        VectorSpec spec = vector.spec();
        return new Column(
                vector.id(),
                Column.Kind.valueOf(spec.kind().name()),
                spec.dimension(),
                metric(spec.metric()),
                Datatype.valueOf(spec.datatype().stored().name()));
    }

    /** Returns the storage columns of a schema. */
    public static List<Column> columns(CollectionSchema schema) {
        Stream<Column> reserved =
                schema.sharding() == Sharding.BY_KEY ? Stream.of(Column.KEYED_ID, Column.SHARD_KEY) : Stream.empty();
        return Stream.concat(schema.columns().stream().map(StorageColumns::column), reserved)
                .toList();
    }
}
