package io.grape.ingest;

import io.grape.client.CollectionClient;
import io.grape.client.Retries;
import io.grape.client.RetryAdvice;
import io.grape.codecs.GrapeException;
import io.grape.ingest.format.InputRow;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Gives rows the vectors that their points already have, if an {@link EmbeddingRecord} shows that text and model are the same. Not thread-safe. */
final class UnchangedTexts {
    private static final double FLOAT32_TOLERANCE = 1e-5;
    private static final double FLOAT16_TOLERANCE = 1e-3;

    private final CollectionClient collection;
    private final EmbeddingRecord record;
    private final Map<String, VectorSpec> specs = new HashMap<>();
    private long reused;

    UnchangedTexts(CollectionClient collection, EmbeddingRecord record) {
        this.collection = collection;
        this.record = record;
    }

    /** Returns the number of vectors that were not computed again. */
    long reused() {
        return reused;
    }

    /** Adds the vectors that are still right, and returns the other rows. */
    List<InputRow> reuse(List<InputRow> rows, String vector, String model) {
        if (record.isEmpty()) {
            return rows;
        }
        Map<Optional<ShardKey>, Map<PointId, Hit>> stored = new HashMap<>();
        rows.stream()
                .collect(Collectors.groupingBy(row -> Optional.ofNullable(row.shardKey())))
                .forEach((key, ofKey) -> stored.put(key, retrieve(key, ofKey, vector)));
        List<InputRow> changed = new ArrayList<>();
        for (InputRow row : rows) {
            Hit hit = stored.getOrDefault(Optional.ofNullable(row.shardKey()), Map.of())
                    .get(row.id());
            if (hit != null
                    && hit.vectors().get(vector) instanceof Vector.Dense dense
                    && record.contains(entry(row, vector, model, dense.values()))) {
                row.addVector(vector, dense.values());
                reused++;
            } else {
                changed.add(row);
            }
        }
        return changed;
    }

    private Map<PointId, Hit> retrieve(Optional<ShardKey> key, List<InputRow> rows, String vector) {
        RetrieveRequest request = RetrieveRequest.of(
                        rows.stream().map(InputRow::id).distinct().toList())
                .withPayload(PayloadSelector.NONE)
                .withVectors(VectorSelector.of(vector));
        try {
            return Retries.DEFAULT
                    .get(() ->
                            key.map(collection::withShardKey).orElse(collection).retrieve(request))
                    .stream()
                    .collect(Collectors.toMap(Hit::id, hit -> hit));
        } catch (GrapeException failure) {
            // The shard key is new, or strict mode forbids the read.
            if (RetryAdvice.of(failure.code()) != RetryAdvice.CHANGE_REQUEST) {
                throw failure;
            }
            return Map.of();
        }
    }

    /** Records the vectors that a model has computed for rows. */
    void remember(List<InputRow> rows, String vector, String model, List<float[]> vectors) throws IOException {
        // The first documents complete the record of the model.
        specs.computeIfPresent(vector, (_, spec) -> RecordedModel.of(spec).contains(" ") ? spec : null);
        record.add(IntStream.range(0, rows.size())
                .mapToObj(i -> entry(rows.get(i), vector, model, vectors.get(i)))
                .toList());
    }

    private EmbeddingRecord.Entry entry(InputRow row, String vector, String model, float[] values) {
        VectorSpec spec = specs.computeIfAbsent(
                vector, name -> collection.describe().schema().column(name).spec());
        return new EmbeddingRecord.Entry(
                String.join("\n", model, RecordedModel.of(spec), row.text()),
                values,
                spec.datatype().stored() == Datatype.FLOAT32 ? FLOAT32_TOLERANCE : FLOAT16_TOLERANCE);
    }
}
