package io.grape.gateway.admin;

import io.grape.client.collection.CollectionInfo;
import io.grape.model.json.RecallCodec;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.ObjectNode;

/** A collection's schema, size and indexing backlog. Unlike Qdrant's collection info, it is cheap enough to poll. */
record CollectionSummary(
        String name,
        List<String> aliases,
        long points,
        long unindexedVectors,
        long unindexedPayloads,
        List<Vector> vectors,
        List<Index> indexes,
        List<String> automaticIndexes,
        String expiryField,
        ObjectNode strictMode,
        ObjectNode recall) {
    record Vector(String name, VectorSpec.Kind kind, int dimension, Metric metric, Datatype datatype, String model) {
        static Vector of(VectorColumn column) {
            VectorSpec spec = column.spec();
            return new Vector(
                    column.name(),
                    spec.kind(),
                    spec.dimension(),
                    spec.metric(),
                    spec.datatype(),
                    RecordedModel.of(spec));
        }
    }

    record Index(String path, IndexType type, boolean scoring) {}

    static CollectionSummary of(CollectionInfo info) {
        StrictMode strict = Objects.requireNonNullElse(StrictMode.of(info.schema()), StrictMode.enabled(false));
        return new CollectionSummary(
                info.name(),
                info.aliases(),
                info.points(),
                info.unindexedVectors(),
                info.unindexedPayloads(),
                info.schema().columns().stream().map(Vector::of).toList(),
                info.schema().indexes().entrySet().stream()
                        .map(entry -> new Index(
                                entry.getKey().toString(),
                                entry.getValue().type(),
                                entry.getValue().scoring()))
                        .sorted(Comparator.comparing(Index::path))
                        .toList(),
                info.automaticIndexes(),
                Objects.toString(info.schema().expiryField(), ""),
                strict.config(),
                RecallCodec.encode(info.schema(), info.recall()));
    }
}
