package io.grape.ingest.format;

import io.grape.mapping.ColumnMapping;
import io.grape.mapping.Ids;
import io.grape.mapping.MappingException;
import io.grape.mapping.MappingOptions;
import io.grape.mapping.SchemaInference;
import io.grape.mapping.VectorField;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An input file whose format and mapping are known.
 *
 * @param path location of the file
 * @param format file format
 * @param bytes size of the file
 * @param identity digest of the file's name, partition, dataset, size and content, which is sampled above 64 MiB
 * @param partition columns from directory names of the form {@code key=value}
 * @param types what the texts in the columns stand for
 * @param mapping roles of the columns
 * @param leadingId describes the id of the first row and its shard key; null if it has no id
 * @param hasUntypedKeys whether the shard key column is text that can also stand for numbers
 * @param emptyKeys shard keys of the exported collection that have no points
 * @param schema schema of the exported collection, or null if the file is not an export
 * @param metric default metric of a file that is not an export
 * @param notes lines about what is respelled or not read
 */
record SourceFile(
        Path path,
        InputFormat format,
        long bytes,
        UUID identity,
        Map<String, Object> partition,
        ColumnTypes types,
        ColumnMapping mapping,
        @Nullable String leadingId,
        boolean hasUntypedKeys,
        List<ShardKey> emptyKeys,
        @Nullable CollectionSchema schema,
        Metric metric,
        List<String> notes) {
    static final int SAMPLE_ROWS = 1000;
    static final int SAMPLE_BYTES = 16 << 20;
    private static final int DIGEST_BLOCK_BYTES = 64 << 10;
    private static final int DIGEST_BLOCKS = 1024;

    /**
     * Infers the mapping from the first rows. Returns null if the file has neither rows nor a schema.
     *
     * @param name the path relative to the directory that the user gave, or the file name
     */
    static @Nullable SourceFile inspect(Path path, Path name, ReadOptions options) throws IOException {
        InputFormat format = options.format() != null ? options.format() : InputFormat.detect(path);
        try (OpenFile file = new OpenFile(path)) {
            options.requireApplicable(file, format);
            try {
                Table table = format.open(file, options);
                List<Map<String, @Nullable Object>> sample = sample(file, table);
                String declared = table.schema();
                if (sample.isEmpty() && declared == null) {
                    return null;
                }
                Map<String, Object> partition = partition(name);
                // An export or a list of words must come back as it is.
                ColumnTypes types = new ColumnTypes(
                        declared != null || format.hasWords() ? List.of() : sample,
                        options,
                        format.isUntyped(),
                        table.suggestsDecimalComma());
                sample.forEach(types.newConverter().andThen(row -> partition.forEach(row::putIfAbsent)));
                CollectionSchema schema =
                        declared == null ? null : SchemaCodec.decodeDescription(Trees.fromJson(declared));
                MappingOptions columns = format.hasWords() && sample.getFirst().containsKey(WordTable.WORD)
                        ? withWordIds(options.columns())
                        : options.columns();
                boolean hasExportedKeys = schema != null
                        && schema.sharding() == Sharding.BY_KEY
                        && !columns.droppedColumns().contains(ExportFile.SHARD_KEY);
                if (hasExportedKeys && columns.shardKeyColumn() == null) {
                    columns = columns.shardKeyColumn(ExportFile.SHARD_KEY);
                }
                ColumnMapping mapping = SchemaInference.infer(
                        sample, columns, schema == null ? null : ExportFile.fields(format, schema));
                requireEffect(options, mapping, file);
                hasExportedKeys &= ExportFile.SHARD_KEY.equals(mapping.shardKeyColumn());
                UUID identity = Ids.hash(name + "\n" + options.dataset() + "\n" + digest(path));
                return new SourceFile(
                        path,
                        format,
                        Files.size(path),
                        identity,
                        partition,
                        types,
                        mapping,
                        sample.isEmpty() ? null : describeId(sample.getFirst(), mapping),
                        format.isUntyped() || (hasExportedKeys && format == InputFormat.PARQUET),
                        hasExportedKeys && declared != null ? ExportFile.emptyKeys(declared) : List.of(),
                        columns.vectorColumns().isEmpty() ? schema : null,
                        metric(format, file, path),
                        Stream.of(table.notes(), types.describe(), describeMissingIds(sample, mapping))
                                .flatMap(List::stream)
                                .toList());
            } catch (MappingException ambiguous) {
                throw file.needsOption(String.valueOf(ambiguous.getMessage()));
            } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError failure) {
                throw file.translate(format.name(), failure);
            }
        }
    }

    private static Metric metric(InputFormat format, OpenFile file, Path path) throws IOException {
        return switch (format) {
            case HDF5 -> Hdf5Cursor.metric(path);
            case FAISS -> FaissIndex.metric(file);
            default -> Metric.COSINE;
        };
    }

    private static void requireEffect(ReadOptions options, ColumnMapping mapping, OpenFile file) {
        if (options.firstId() != null && mapping.idColumn() != null) {
            throw ReadOptions.noEffect(
                    file, "--first-id", "the rows have their own ids and --generate-ids is not given");
        }
        if (options.shardKey() != null && mapping.shardKeyColumn() != null) {
            throw ReadOptions.noEffect(
                    file,
                    "--shard-key",
                    "the rows have their own keys and --drop-column " + mapping.shardKeyColumn() + " is not given");
        }
    }

    private static @Nullable String describeId(Map<String, @Nullable Object> row, ColumnMapping mapping) {
        Object id = mapping.idColumn() == null ? null : row.get(mapping.idColumn());
        String key = mapping.shardKeyColumn() == null
                ? ""
                : " of shard key " + JsonValues.tree(row.get(mapping.shardKeyColumn()));
        return id == null ? null : id + key;
    }

    private static List<String> describeMissingIds(List<Map<String, @Nullable Object>> sample, ColumnMapping mapping) {
        String column = mapping.idColumn();
        long missing = column == null
                ? 0
                : sample.stream().filter(row -> row.get(column) == null).count();
        return missing == 0
                ? List.of()
                : List.of("no id    " + missing + " of the first " + sample.size()
                        + " rows; they become new points again whenever the file has changed");
    }

    private static MappingOptions withWordIds(MappingOptions given) {
        return given.idColumn() != null || given.generateIds()
                ? given
                : new MappingOptions(
                        WordTable.WORD,
                        false,
                        given.vectorColumns(),
                        given.payloadColumn(),
                        given.droppedColumns(),
                        given.shardKeyColumn(),
                        given.textColumn());
    }

    private static List<Map<String, @Nullable Object>> sample(OpenFile file, Table table) throws IOException {
        List<Map<String, @Nullable Object>> sample = new ArrayList<>();
        String firstError = null;
        long bytes = 0;
        // All rows of a matrix have the same shape.
        int limit = table.vectorReader() != null ? 1 : SAMPLE_ROWS;
        for (int i = 0; i < limit && bytes < SAMPLE_BYTES; i++) {
            try {
                Map<String, @Nullable Object> row = table.next();
                if (row == null) {
                    break;
                }
                sample.add(row);
                bytes += heapBytes(row);
            } catch (MappingException invalid) {
                firstError = firstError == null ? "row " + i + ": " + invalid.getMessage() : firstError;
            }
        }
        if (sample.isEmpty() && firstError != null) {
            throw file.unsupported("no row can be read; check --format; " + firstError);
        }
        return sample;
    }

    /** Estimates the memory that a value occupies. */
    static long heapBytes(@Nullable Object value) {
        return 32
                + switch (value) {
                    case String text -> 2L * text.length();
                    case float[] floats -> 4L * floats.length;
                    case double[] doubles -> 8L * doubles.length;
                    case Collection<?> values ->
                        values.stream().mapToLong(SourceFile::heapBytes).sum();
                    case Map<?, ?> map -> 48L * map.size() + heapBytes(map.values());
                    case null, default -> 0L;
                };
    }

    private static Map<String, Object> partition(Path name) {
        Map<String, Object> columns = new LinkedHashMap<>();
        for (int i = 0; i < name.getNameCount() - 1; i++) {
            String[] pair = name.getName(i).toString().split("=", 2);
            if (pair.length == 2 && !pair[1].equals("__HIVE_DEFAULT_PARTITION__")) {
                columns.put(
                        pair[0],
                        pair[1].matches("0|-?[1-9]\\d{0,17}")
                                ? Long.valueOf(pair[1])
                                : URLDecoder.decode(pair[1].replace("+", "%2B"), StandardCharsets.UTF_8));
            }
        }
        return columns;
    }

    private static String digest(Path path) throws IOException {
        long size = Files.size(path);
        // Two polynomials give 64 bits at the speed of memory.
        CRC32 first = new CRC32();
        CRC32C second = new CRC32C();
        byte[] block = new byte[DIGEST_BLOCK_BYTES];
        long gap = Math.max(0, size - (long) DIGEST_BLOCKS * block.length) / (DIGEST_BLOCKS - 1);
        try (InputStream in = Files.newInputStream(path)) {
            for (int i = 1, length; (length = in.readNBytes(block, 0, block.length)) > 0; i++) {
                first.update(block, 0, length);
                second.update(block, 0, length);
                in.skipNBytes(i < DIGEST_BLOCKS ? gap : 0);
            }
        }
        return size + " " + first.getValue() + " " + second.getValue();
    }

    long countRows(ReadOptions options) throws IOException {
        try (OpenFile file = new OpenFile(path)) {
            try {
                Table table = format.open(file, options);
                long rows = 0;
                while (table.rowCount() < 0 && table.trySkip()) {
                    rows++;
                }
                return Math.max(rows, table.rowCount());
            } catch (IOException | RuntimeException failure) {
                throw file.translate(format.name(), failure);
            }
        }
    }

    /** Describes the vectors, in an order that does not depend on that of the columns. */
    List<String> vectors() {
        return mapping.vectorFields().stream()
                .map(VectorField::describe)
                .sorted()
                .toList();
    }
}
