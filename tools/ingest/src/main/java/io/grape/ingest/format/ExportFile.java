package io.grape.ingest.format;

import dev.hardwood.OutputFile;
import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.metadata.RepetitionType;
import dev.hardwood.schema.FileSchema;
import dev.hardwood.writer.ColumnEncoding;
import dev.hardwood.writer.Compression;
import dev.hardwood.writer.ParquetFileWriter;
import dev.hardwood.writer.WriterConfig;
import io.grape.mapping.KeyValues;
import io.grape.mapping.VectorField;
import io.grape.model.Payloads;
import io.grape.model.Vector;
import io.grape.model.json.Input;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.io.NumberInput;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes points so that an import reproduces them. A file includes the collection's schema, because the metric and the
 * storage type determine the stored values. docs/how-to/ingest.md describes the layouts. Thread-safe.
 */
public final class ExportFile {
    /** Key in the metadata of a Parquet file, or member of the first line of JSON. */
    static final String SCHEMA_KEY = "grape_schema";

    static final String SHARD_KEY = "shard_key";

    /** Member of the recorded schema that lists the shard keys without points. */
    private static final String EMPTY_KEYS = "empty_shard_keys";

    private static final long GROUP_BYTES = 16 << 20;

    private ExportFile() {}

    /** Returns where a file of the given format holds each vector. */
    static List<VectorField> fields(InputFormat format, CollectionSchema schema) {
        return schema.columns().stream()
                .map(column -> new VectorField(
                        column.name(),
                        VectorField.Kind.valueOf(column.spec().kind().name()),
                        column.spec().dimension(),
                        format == InputFormat.PARQUET || hasOnlyDefault(schema)
                                ? List.of(columnName(column.name()))
                                : List.of(Table.VECTOR, column.name()),
                        List.of()))
                .toList();
    }

    private static boolean hasOnlyDefault(CollectionSchema schema) {
        return schema.columns().size() == 1 && schema.denseDefault() != null;
    }

    /** Escapes dots, which separate the steps of a column path. */
    static String columnName(String vector) {
        return vector.isEmpty()
                ? Table.VECTOR
                : "vector_" + vector.replace("%", "%25").replace(".", "%2E");
    }

    /** Writes JSON Lines, closes the writer and returns the number of points. */
    public static long writeJsonLines(
            Writer out, CollectionSchema schema, List<ShardKey> emptyKeys, Iterable<Hit> points) throws IOException {
        long count = 0;
        try (JsonGenerator json =
                JsonValues.JSON.writer().withRootValueSeparator("").createGenerator(out)) {
            for (Hit point : points) {
                json.writeStartObject()
                        .writeName("id")
                        .writeRawValue(
                                point.id().isUuid()
                                        ? "\"" + point.id() + "\""
                                        : point.id().toString());
                if (point.shardKey() != null) {
                    json.writeName(SHARD_KEY).writeRawValue(Trees.toJson(ShardKeyCodec.encodeKey(point.shardKey())));
                }
                if (hasOnlyDefault(schema)) {
                    point.vectors().values().forEach(vector -> writeVector(json.writeName(Table.VECTOR), vector));
                } else if (!point.vectors().isEmpty()) {
                    json.writeObjectPropertyStart(Table.VECTOR);
                    point.vectors().forEach((name, vector) -> writeVector(json.writeName(name), vector));
                    json.writeEndObject();
                }
                // Within a JSON string, a line break would be escaped.
                String payload = new String(payload(point), StandardCharsets.UTF_8);
                json.writeName("payload")
                        .writeRawValue(payload.replace('\n', ' ').replace('\r', ' '));
                if (count++ == 0) {
                    json.writeStringProperty(SCHEMA_KEY, declaration(schema, emptyKeys));
                }
                json.writeEndObject().writeRaw('\n');
            }
        } catch (JacksonIOException failure) {
            throw failure.getCause();
        }
        return count;
    }

    private static String declaration(CollectionSchema schema, List<ShardKey> emptyKeys) {
        ObjectNode tree = SchemaCodec.encode(schema);
        return Trees.toJson(
                emptyKeys.isEmpty() ? tree : tree.set(EMPTY_KEYS, Trees.array(emptyKeys, ShardKeyCodec::encodeKey)));
    }

    static List<ShardKey> emptyKeys(String declaration) {
        return Input.of(Trees.fromJson(declaration)).get(EMPTY_KEYS).optionalList(ShardKeyCodec::key);
    }

    /** Returns the text that {@link KeyValues#parse} maps to a point's key, because a Parquet column has one type. */
    static String keyText(Hit point) {
        if (point.shardKey() instanceof ShardKey.Text(String text)) {
            return KeyValues.parse(text).equals(text) ? text : "\"" + text + "\"";
        }
        return Objects.requireNonNull(point.shardKey()).toString();
    }

    /** Returns a point's payload as JSON, which may have line breaks. */
    static byte[] payload(Hit point) {
        byte[] stored = Payloads.unparsed(point.payload());
        return stored != null ? stored : Trees.toJsonBytes(point.payload());
    }

    private static void writeVector(JsonGenerator json, Vector vector) {
        if (vector instanceof Vector.Sparse sparse) {
            json.writeStartObject().writeArrayPropertyStart("indices");
            Arrays.stream(sparse.indices()).forEach(index -> json.writeNumber(Integer.toUnsignedLong(index)));
            writeFloats(json.writeEndArray().writeName("values"), sparse.values());
            json.writeEndObject();
        } else if (vector instanceof Vector.Multi multi) {
            json.writeStartArray();
            Arrays.stream(multi.rows()).forEach(row -> writeFloats(json, row));
            json.writeEndArray();
        } else {
            writeFloats(json, ((Vector.Dense) vector).values());
        }
    }

    private static void writeFloats(JsonGenerator json, float[] values) {
        json.writeStartArray();
        for (float value : values) {
            // Readers parse a double and round again, which changes a few values, such as 7.038531e-26.
            String shortest = Float.toString(value);
            json.writeNumber(
                    (float) NumberInput.parseDouble(shortest, true) == value ? shortest : Double.toString(value));
        }
        json.writeEndArray();
    }

    /** Writes a Parquet file and returns the number of points. */
    public static long writeParquet(Path path, CollectionSchema schema, List<ShardKey> emptyKeys, Iterable<Hit> points)
            throws IOException {
        WriterConfig config = WriterConfig.builder()
                .compression(Compression.snappy())
                .defaultEncoding(ColumnEncoding.PLAIN)
                .rowGroupBufferTargetBytes(GROUP_BYTES)
                .build();
        long count = 0;
        try (ParquetFileWriter file = ParquetFileWriter.create(OutputFile.of(path), parquetSchema(schema), config)) {
            file.keyValueMetadata(SCHEMA_KEY, declaration(schema, emptyKeys));
            ParquetBatch batch = new ParquetBatch(schema);
            for (Iterator<Hit> remaining = points.iterator(); remaining.hasNext(); ) {
                count += batch.fill(remaining);
                file.columnWriter().writeBatch(batch::writeTo);
            }
        }
        return count;
    }

    private static FileSchema parquetSchema(CollectionSchema schema) {
        RepetitionType required = RepetitionType.REQUIRED;
        Consumer<FileSchema.ElementBuilder> floats = element -> element.primitive(PhysicalType.FLOAT, required);
        FileSchema.Builder builder = FileSchema.builder("points").primitive("id", LogicalType.string(), required);
        if (schema.sharding() == Sharding.BY_KEY) {
            builder.primitive(SHARD_KEY, LogicalType.string(), required);
        }
        for (VectorColumn column : schema.columns()) {
            String name = columnName(column.name());
            switch (column.spec().kind()) {
                case DENSE -> builder.list(name, RepetitionType.OPTIONAL, floats);
                case MULTI -> builder.list(name, RepetitionType.OPTIONAL, row -> row.list(required, floats));
                case SPARSE ->
                    builder.struct(
                            name,
                            RepetitionType.OPTIONAL,
                            sparse -> sparse.list(
                                            "indices", required, index -> index.primitive(PhysicalType.INT64, required))
                                    .list("values", required, floats));
            }
        }
        return builder.primitive("payload", LogicalType.string(), required).build();
    }
}
