package io.grape.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.mapping.Ids;
import io.grape.mapping.Suggestions;
import io.grape.mapping.VectorField;
import io.grape.model.key.ShardKey;
import io.grape.model.rules.SchemaRules;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of one import, each with its inferred mapping. Thread-safe, and not modified after {@link #inspect}. */
public final class Inputs {
    /** Markers and checksums of Spark and Hadoop, hidden files, and the files that an import writes. */
    private static final Pattern AUXILIARY =
            Pattern.compile("[._][^=]*|.*\\.(rejects\\.jsonl|ingest(\\.lock|\\.lock\\.guard|\\.tmp)?)");

    private static final int MAX_NOTES = 20;
    private static final Pattern TEXT_FILE = Pattern.compile("(?is).*\\.(txt|md|markdown|rst)(: not a data file)?");
    private static final String TEXT_FILES = ". Plain text is not read; put each text in a row of a table,"
            + " as in docs/how-to/ingest.md#import-text-files";

    private final List<SourceFile> files = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private ReadOptions options;

    private Inputs(ReadOptions options) {
        this.options = options;
    }

    /**
     * Inspects files, and the files below directories in the order of their names.
     *
     * @throws GrapeException if a file is unreadable or ambiguous, or if the files have different vectors
     */
    public static Inputs inspect(List<Path> paths, ReadOptions options) throws IOException {
        Inputs inputs = new Inputs(options);
        for (Path path : paths) {
            if (Files.isDirectory(path)) {
                inputs.addDirectory(path);
            } else if (paths.size() > 1
                    && (Files.size(path) == 0
                            || path.toString().matches(".*\\.(rejects\\.jsonl|ingest(\\.lock|\\.lock\\.guard)?)"))) {
                inputs.skipped.add(path + ": not a data file");
            } else {
                inputs.add(path, path.getName(path.getNameCount() - 1));
            }
        }
        if (inputs.files.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    paths.getFirst() + ": there are no rows in a supported format; check the path and --format"
                            + (inputs.skipped.stream().anyMatch(TEXT_FILE.asMatchPredicate()) ? TEXT_FILES : ""));
        }
        if (options.columns().idColumn() == null) {
            inputs.requireDistinctLeadingIds();
        }
        return inputs;
    }

    /** If ids start again in every part file, each file would replace the points of the previous one. */
    private void requireDistinctLeadingIds() {
        Map<String, SourceFile> byId = new HashMap<>();
        for (SourceFile file : files) {
            SourceFile other = file.leadingId() == null ? null : byId.put(file.leadingId(), file);
            if (other != null && !other.identity().equals(file.identity())) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        other.path() + " and " + file.path() + " both start with the id " + file.leadingId()
                                + "; use --generate-ids to keep every row, or "
                                + Suggestions.option(
                                        "--id-column",
                                        String.valueOf(file.mapping().idColumn()))
                                + " to keep one row per id");
            }
        }
    }

    private void addDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory.resolve("_delta_log"))) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    directory + ": the files of a Delta table can hold deleted rows; save the table as plain Parquet");
        }
        List<Path> names;
        try (Stream<Path> tree = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            names = tree.filter(Files::isRegularFile)
                    .map(directory::relativize)
                    .filter(name -> IntStream.range(0, name.getNameCount())
                            .noneMatch(i -> AUXILIARY
                                    .matcher(name.getName(i).toString())
                                    .matches()))
                    .sorted(Comparator.comparing(Inputs::sortKey).thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
        for (Path name : names) {
            Path path = directory.resolve(name);
            String fileName = String.valueOf(name.getFileName());
            boolean isData =
                    options.format() != null || InputFormat.byExtension(path) != null || fileName.startsWith("part-");
            if (isData
                    && Files.size(path) > 0
                    && !fileName.matches("(?i)(readme|license)(\\..*)?|dataset_infos?\\.json")) {
                add(path, name);
            } else {
                skipped.add(path + ": not a data file");
            }
        }
    }

    /** Sorts part-2 before part-10. */
    private static String sortKey(Path name) {
        return Pattern.compile("\\d{1,20}")
                .matcher(name.toString())
                .replaceAll(digits -> "0".repeat(20 - digits.group().length()) + digits.group());
    }

    private void add(Path path, Path name) throws IOException {
        SourceFile file;
        try {
            file = SourceFile.inspect(path, name, options);
        } catch (GrapeException failure) {
            throw TEXT_FILE.matcher(name.toString()).matches()
                    ? failure.withMessage(failure.getMessage() + TEXT_FILES)
                    : failure;
        }
        if (file == null) {
            skipped.add(path + ": no rows");
            return;
        }
        files.add(file);
        if ((file.mapping().shardKeyColumn() == null)
                != (files.getFirst().mapping().shardKeyColumn() == null)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "only one of " + files.getFirst().path() + " and " + path
                            + " has shard keys; import them separately");
        }
        if (!file.vectors().equals(files.getFirst().vectors())) {
            throw new GrapeException(
                    ErrorCode.DIMENSION_MISMATCH,
                    path + " has " + file.vectors() + ", but "
                            + files.getFirst().path() + " has "
                            + files.getFirst().vectors() + "; import them separately");
        }
    }

    /** Puts the rows under a shard key, unless they have one. */
    public void defaultShardKey(ShardKey key) {
        if (!hasShardKeys()) {
            options = options.withShardKey(key);
        }
    }

    /** Returns the options with which the files are read. */
    public ReadOptions options() {
        return options;
    }

    /** Returns the vectors, which are the same in all files. */
    public List<VectorField> vectors() {
        return files.getFirst().mapping().vectorFields();
    }

    /** Returns whether any file has an id column. */
    public boolean hasIds() {
        return files.stream().anyMatch(file -> file.mapping().idColumn() != null);
    }

    /** Returns whether the rows have shard keys. Either all valid rows do, or none. */
    public boolean hasShardKeys() {
        return options.shardKey() != null || files.getFirst().mapping().shardKeyColumn() != null;
    }

    /** Returns the shard keys without points that exports have recorded. */
    public List<ShardKey> emptyKeys() {
        return files.stream().flatMap(file -> file.emptyKeys().stream()).toList();
    }

    /** Returns a digest of the files that does not depend on their location. */
    public UUID identity() {
        return Ids.hash(files.stream().map(SourceFile::identity).toList().toString());
    }

    /**
     * Returns the schema for a new collection.
     *
     * @param metric metric of the dense vectors, or null for the metric that the file declares or else cosine
     */
    public CollectionSchema schema(@Nullable Metric metric) {
        CollectionSchema exported = files.getFirst().schema();
        CollectionSchema schema = CollectionSchema.empty().sharding(hasShardKeys() ? Sharding.BY_KEY : Sharding.BY_ID);
        for (VectorField field : vectors()) {
            VectorSpec spec = exported != null
                    ? Bm25Tokens.LEGACY.asDefaultFor(
                            exported.column(field.name()).spec())
                    : switch (field.kind()) {
                        case DENSE ->
                            VectorSpec.dense(field.dimension(), files.getFirst().metric());
                        case MULTI ->
                            VectorSpec.multi(field.dimension(), files.getFirst().metric());
                        case SPARSE -> VectorSpec.sparse();
                    };
            schema = schema.withVector(
                    field.name(),
                    metric == null || spec.kind() == VectorSpec.Kind.SPARSE
                            ? spec
                            : new VectorSpec(
                                    spec.kind(),
                                    spec.dimension(),
                                    metric,
                                    spec.datatype(),
                                    spec.idf(),
                                    spec.options()));
        }
        SchemaRules.check(schema);
        if (exported == null) {
            return schema;
        }
        for (var index : exported.indexes().entrySet()) {
            schema = schema.withIndex(index.getKey().toString(), index.getValue());
        }
        schema = new SchemaChange.SetExpiry(exported.expiryField()).applyTo(schema);
        return schema.defaultEf(exported.defaultEf())
                .metadata(exported.metadata())
                .options(exported.options());
    }

    /** Describes each distinct mapping, and everything that is not imported. */
    public List<String> describe() {
        Map<List<String>, List<SourceFile>> byMapping = new LinkedHashMap<>();
        files.forEach(file -> byMapping
                .computeIfAbsent(file.mapping().describe(), _ -> new ArrayList<>())
                .add(file));
        List<String> lines = new ArrayList<>();
        byMapping.forEach((mapping, group) -> {
            lines.add("Mapping of " + group.getFirst().path()
                    + (group.size() > 1 ? " and " + (group.size() - 1) + " more" : "") + " ("
                    + group.getFirst().format().name().toLowerCase(Locale.ROOT) + "):");
            mapping.forEach(line -> lines.add("  " + line));
            group.stream()
                    .flatMap(file -> file.notes().stream())
                    .distinct()
                    .limit(MAX_NOTES)
                    .forEach(note -> lines.add("  " + note));
        });
        skipped.forEach(note -> lines.add("Skipped " + note));
        return lines;
    }

    /** Returns the distinct identities of the files, in order. */
    public List<UUID> fileIdentities() {
        return files.stream().map(SourceFile::identity).distinct().toList();
    }

    /** Returns the number of rows in one of the files, which is scanned unless its format records that number. */
    public long countRows(UUID identity) throws IOException {
        return files.stream()
                .filter(file -> file.identity().equals(identity))
                .findFirst()
                .orElseThrow()
                .countRows(options);
    }

    /** Numbers all rows consecutively, and returns the first id by file identity. */
    public Map<UUID, Long> numberFrom(long firstId) throws IOException {
        Map<UUID, Long> firstIds = new LinkedHashMap<>();
        List<UUID> identities = fileIdentities();
        long next = firstId;
        for (int i = 0; i < identities.size(); i++) {
            next += i == 0 ? 0 : countRows(identities.get(i - 1));
            firstIds.put(identities.get(i), next);
        }
        return firstIds;
    }

    /** Starts reading all files. Rows without ids get UUIDs, unless their file has an entry in {@code firstIds}. */
    public RowSource open(Map<UUID, Long> firstIds) {
        return new RowSource(files, options, (file, _) -> firstIds.get(file));
    }

    /** Starts reading all files. Rows are numbered consecutively, if they would be in a new collection. */
    public RowSource open(long firstId) {
        return hasIds() || (hasShardKeys() && options.firstId() == null)
                ? open(Map.of())
                : new RowSource(files, options, (_, rowsBefore) -> firstId + rowsBefore);
    }
}
