package io.grape.mapping;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Infers the role of each column from a sample of rows, and refuses to guess when the sample is ambiguous. */
public final class SchemaInference {
    /** Prefix of the names of columns in a file without a header. The 1-based number follows. */
    public static final String POSITIONAL_PREFIX = "column";

    /** In order of preference. Names such as doc_id are absent, because the chunks of a document share them. */
    private static final List<String> ID_NAMES = List.of("id", "_id", "__id__", "ids", "point_id", "uuid");

    private static final Pattern INDEX_NAME = Pattern.compile("|Unnamed: \\d+(\\.\\d+)?|__index_level_\\d+__");
    private static final int MIN_ROWS_TO_JUDGE_IDS = 10;

    private final List<Map<String, @Nullable Object>> sample;
    private final List<String> columns;
    private final @Nullable String keyColumn;

    private SchemaInference(List<Map<String, @Nullable Object>> sample, @Nullable String keyOption) {
        this.sample = sample;
        this.columns =
                sample.stream().flatMap(row -> row.keySet().stream()).distinct().toList();
        this.keyColumn = keyOption == null || sample.isEmpty() ? keyOption : resolve("--shard-key-column", keyOption);
    }

    /**
     * Returns the mapping of a table.
     *
     * @param sample the first rows
     * @param declared the vectors that the table itself declares, or null
     * @throws MappingException if the table is ambiguous, with the options that resolve it
     */
    public static ColumnMapping infer(
            List<Map<String, @Nullable Object>> sample, MappingOptions options, @Nullable List<VectorField> declared) {
        return new SchemaInference(sample, options.shardKeyColumn()).mapping(options, declared);
    }

    /** Returns whether a column with this name is taken for the id. */
    public static boolean isIdName(String column) {
        return ID_NAMES.contains(column.toLowerCase(Locale.ROOT));
    }

    /** Returns whether this name marks a column as a vector. */
    public static boolean isVectorName(String column) {
        return VectorFinder.VECTOR_NAME.matcher(column).matches();
    }

    private ColumnMapping mapping(MappingOptions options, @Nullable List<VectorField> declared) {
        List<String> dropped = options.droppedColumns().stream()
                .map(name -> resolve("--drop-column", name))
                .toList();
        String payload =
                options.payloadColumn() == null ? "payload" : resolve("--payload-column", options.payloadColumn());
        List<String> free = new ArrayList<>(columns);
        free.removeAll(dropped);
        free.remove(payload);
        free.remove(keyColumn);
        String id = options.idColumn() != null
                ? resolve("--id-column", options.idColumn())
                : options.generateIds() ? null : findId(free);
        free.removeIf(column -> column.equals(id)
                || isIdName(column)
                || INDEX_NAME.matcher(column).matches());
        String text = options.textColumn() == null ? null : resolveText(options.textColumn(), payload);
        List<VectorField> vectors;
        if (!options.vectorColumns().isEmpty()) {
            vectors = options.vectorColumns().stream()
                    .map(option -> select(option, options.vectorColumns().size() == 1, free))
                    .toList();
        } else if (declared != null) {
            vectors = declared.stream()
                    .filter(field -> !dropped.contains(field.path().get(0)))
                    .toList();
        } else {
            vectors = text != null ? List.of() : new VectorFinder(sample).find(free);
        }
        if (vectors.stream().map(VectorField::name).distinct().count() < vectors.size()) {
            throw new MappingException("two vectors have the same name; name each with --vector-column NAME=COLUMN");
        }
        return new ColumnMapping(
                columns, id, keyColumn, text, vectors, payload, dropped, declared != null || text != null);
    }

    private @Nullable String findId(List<String> free) {
        for (String name : ID_NAMES) {
            for (String column : free) {
                if (column.equalsIgnoreCase(name) && isId(column)) {
                    return column;
                }
            }
        }
        // A numeric index is not an id, because it starts again in every part file.
        return free.stream()
                .filter(column -> INDEX_NAME.matcher(column).matches())
                .filter(column -> values(column).stream().anyMatch(String.class::isInstance))
                .filter(column -> distinctIds(column) == sample.size())
                .findFirst()
                .orElse(null);
    }

    private boolean isId(String column) {
        List<Object> values = values(column);
        if (values.stream().noneMatch(value -> value instanceof Number || value instanceof String)) {
            return false;
        }
        long distinct = distinctIds(column);
        if (values.size() >= MIN_ROWS_TO_JUDGE_IDS && distinct * 2 < values.size()) {
            throw new MappingException("column '" + column + "' has only " + distinct + " distinct values in "
                    + values.size() + " rows; use --generate-ids to keep every row, or --id-column " + column
                    + " to keep one row per id");
        }
        return true;
    }

    /** An id need only be unique within its shard key. */
    private long distinctIds(String column) {
        if (keyColumn == null) {
            return new HashSet<>(values(column)).size();
        }
        return sample.stream()
                .filter(row -> row.get(column) != null)
                .map(row -> Arrays.asList(row.get(keyColumn), row.get(column)))
                .distinct()
                .count();
    }

    private List<Object> values(String column) {
        return new VectorFinder(sample).values(List.of(column));
    }

    private VectorField select(String option, boolean isOnly, List<String> free) {
        int equals = columns.contains(option) ? -1 : option.indexOf('=');
        String source = option.substring(equals + 1);
        VectorFinder finder = new VectorFinder(sample);
        int dots = columns.contains(source) ? -1 : source.indexOf("..");
        VectorField field;
        if (dots >= 0) {
            List<String> range = finder.range(
                    resolve("--vector-column", source.substring(0, dots)),
                    resolve("--vector-column", source.substring(dots + 2)));
            range.retainAll(new HashSet<>(free));
            if (range.isEmpty()) {
                throw new MappingException(
                        "--vector-column " + option + " selects no columns; give numeric columns in file order");
            }
            field = VectorFinder.ofComponents(range);
        } else {
            List<String> path = finder.pathOf(source);
            boolean isNested = !columns.contains(source) && columns.contains(path.get(0));
            field = finder.require(isNested ? path : List.of(resolve("--vector-column", source)));
        }
        return field.named(
                equals >= 0
                        ? option.substring(0, equals)
                        : isOnly && field.kind() != VectorField.Kind.SPARSE ? "" : field.source());
    }

    private String resolveText(String name, String payload) {
        return columns.contains(payload) && name.startsWith(payload + ".") ? name : resolve("--text-column", name);
    }

    private String resolve(String option, String name) {
        if (columns.contains(name)) {
            return name;
        }
        if (name.matches("[1-9]\\d{0,5}") && Integer.parseInt(name) <= columns.size()) {
            return columns.get(Integer.parseInt(name) - 1);
        }
        throw new MappingException(option + " has no effect because there is no column '" + name + "'; choose from "
                + VectorFinder.abbreviate(columns));
    }
}
