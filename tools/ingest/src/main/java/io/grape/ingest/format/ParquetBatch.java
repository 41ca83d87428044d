package io.grape.ingest.format;

import dev.hardwood.Validity;
import dev.hardwood.writer.ColumnBatch;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.stage.StageHit;
import java.nio.FloatBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Arranges exported points in columns, which are written faster than rows. Not thread-safe. */
final class ParquetBatch {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int ROW_BYTES = 256;
    private static final String ELEMENT = ".list.element";

    private final CollectionSchema schema;
    private final List<Hit> points = new ArrayList<>();
    private final List<byte[]> payloads = new ArrayList<>();

    ParquetBatch(CollectionSchema schema) {
        this.schema = schema;
    }

    /** Replaces the contents with the next points, and returns their number. */
    int fill(Iterator<Hit> source) {
        points.clear();
        payloads.clear();
        for (long bytes = 0; bytes < BATCH_BYTES && source.hasNext(); ) {
            Hit point = source.next();
            points.add(point);
            payloads.add(ExportFile.payload(point));
            bytes += ROW_BYTES + payloads.getLast().length;
            for (Vector vector : point.vectors().values()) {
                bytes += StageHit.sizeBytes(vector);
            }
        }
        return points.size();
    }

    void writeTo(ColumnBatch batch) {
        batch.bytes(
                "id",
                points.stream()
                        .map(point -> point.id().toString().getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new));
        if (schema.sharding() == Sharding.BY_KEY) {
            batch.bytes(
                    ExportFile.SHARD_KEY,
                    points.stream()
                            .map(point -> ExportFile.keyText(point).getBytes(StandardCharsets.UTF_8))
                            .toArray(byte[][]::new));
        }
        batch.bytes("payload", payloads.toArray(byte[][]::new));
        schema.columns().forEach(column -> writeVectors(batch, column));
    }

    private void writeVectors(ColumnBatch batch, VectorColumn column) {
        boolean[] nulls = new boolean[points.size()];
        int[] offsets = new int[points.size() + 1];
        List<float[]> lists = new ArrayList<>();
        LongStream.Builder indices = LongStream.builder();
        for (int i = 0; i < points.size(); i++) {
            Vector vector = points.get(i).vectors().get(column.name());
            nulls[i] = vector == null;
            offsets[i + 1] = offsets[i];
            if (vector instanceof Vector.Dense dense) {
                lists.add(dense.values());
                offsets[i + 1] += dense.values().length;
            } else if (vector instanceof Vector.Multi multi) {
                Collections.addAll(lists, multi.rows());
                offsets[i + 1] += multi.rows().length;
            } else if (vector instanceof Vector.Sparse sparse) {
                lists.add(sparse.values());
                Arrays.stream(sparse.indices())
                        .mapToLong(Integer::toUnsignedLong)
                        .forEach(indices);
                offsets[i + 1] += sparse.values().length;
            }
        }
        float[] values = new float[lists.stream().mapToInt(list -> list.length).sum()];
        lists.forEach(FloatBuffer.wrap(values)::put);
        String name = ExportFile.columnName(column.name());
        Validity present = Validity.ofNulls(nulls);
        switch (column.spec().kind()) {
            case DENSE -> batch.list(name, offsets, present).floats(name + ELEMENT, values);
            case MULTI ->
                batch.list(name, offsets, present)
                        .list(
                                name + ELEMENT,
                                IntStream.rangeClosed(0, lists.size())
                                        .map(row -> row * column.spec().dimension())
                                        .toArray())
                        .floats(name + ELEMENT + ELEMENT, values);
            case SPARSE ->
                batch.struct(name, present)
                        .list(name + ".indices", offsets)
                        .longs(name + ".indices" + ELEMENT, indices.build().toArray())
                        .list(name + ".values", offsets)
                        .floats(name + ".values" + ELEMENT, values);
        }
    }
}
