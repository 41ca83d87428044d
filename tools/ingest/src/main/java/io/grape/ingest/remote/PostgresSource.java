package io.grape.ingest.remote;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL database with pgvector. Derives a collection from the catalog entries of a table or view. Not thread-safe. */
public final class PostgresSource implements RemoteSource {
    private static final String RELATIONS = """
            SELECT CASE WHEN pg_table_is_visible(c.oid) THEN c.relname::text ELSE n.nspname || '.' || c.relname END,
                   n.nspname || '.' || c.relname, format('%I.%I', n.nspname, c.relname),
                   c.relkind IN ('r', 'p') AND NOT c.relispartition, c.reltuples::bigint
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND c.relpersistence <> 't' AND EXISTS (
                SELECT FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
                WHERE a.attrelid = c.oid AND t.typname IN ('vector', 'halfvec', 'sparsevec'))
            ORDER BY 1
            """;
    private static final String COLUMNS = """
            SELECT a.attname::text, quote_ident(a.attname), format_type(a.atttypid, a.atttypmod),
                   CASE WHEN t.typname IN ('vector', 'halfvec', 'sparsevec') THEN upper(t.typname::text) ELSE '' END,
                   t.typsend::text, a.atttypmod, coalesce(array_position(k.conkey, a.attnum), 0)
            FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
                 LEFT JOIN pg_constraint k ON k.conrelid = a.attrelid AND k.contype = 'p'
            WHERE a.attrelid = ?::text::regclass AND a.attnum > 0 AND NOT a.attisdropped
            ORDER BY a.attnum
            """;

    /** Dependencies also lead to the indexes on an expression, such as a cast to halfvec. */
    private static final String DISTANCES = """
            SELECT DISTINCT split_part(o.opcname::text, '_', 2)
            FROM pg_attribute a
                 JOIN pg_depend d ON d.refobjid = a.attrelid AND d.refobjsubid = a.attnum
                 JOIN pg_index i ON i.indexrelid = d.objid AND i.indrelid = a.attrelid
                 JOIN pg_opclass o ON o.oid = i.indclass[0]
            WHERE a.attrelid = ?::text::regclass AND a.attname::text = ?
                  AND o.opcname::text ~ '^(vector|halfvec)_(l2|ip|cosine|l1)_ops$'
            ORDER BY 1
            """;

    private final PostgresSession session;
    private final @Nullable String idColumn;
    private final @Nullable Metric metric;

    private record Relation(String name, String qualifiedName, String sql, boolean isTable, long estimatedRows) {}

    private PostgresSource(PostgresSession session, @Nullable String idColumn, @Nullable Metric metric) {
        this.session = session;
        this.idColumn = idColumn;
        this.metric = metric;
    }

    /**
     * Connects to a database.
     *
     * @param url {@code postgresql://USER@HOST:PORT/DATABASE}, with any parameters of the JDBC driver
     * @param password used unless the URL has one; may be empty
     * @param idColumn column of unique values, or null for the primary key, or else the column {@code id}
     * @param metric metric of the dense vectors, or null for that of their index, or else cosine
     * @throws GrapeException with {@code IO_FAILURE} if the connection fails
     */
    public static PostgresSource connect(URI url, String password, @Nullable String idColumn, @Nullable Metric metric) {
        return new PostgresSource(PostgresSession.connect(url, password), idColumn, metric);
    }

    @Override
    public List<String> names() {
        return relations().stream()
                .filter(Relation::isTable)
                .map(Relation::name)
                .toList();
    }

    private List<Relation> relations() {
        return session.list(
                RELATIONS,
                row -> new Relation(
                        row.getString(1), row.getString(2), row.getString(3), row.getBoolean(4), row.getLong(5)));
    }

    @Override
    public RemoteCollection open(String name) {
        Relation table = relations().stream()
                .filter(relation ->
                        relation.name().equals(name) || relation.qualifiedName().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> invalid("there is no table '" + name + "' with a vector column; choose from " + names()));
        List<PostgresColumn> columns = session.list(COLUMNS, PostgresColumn::read, table.sql());
        var mapping = new PostgresMapping(columns, key(table, columns));
        List<String> notes = new ArrayList<>(mapping.describe());
        CollectionSchema schema = CollectionSchema.empty();
        for (Map.Entry<String, PostgresColumn> vector : mapping.vectors().entrySet()) {
            VectorSpec spec = spec(table, vector.getValue(), notes);
            schema = schema.withVector(vector.getKey(), spec);
        }
        long rows = table.estimatedRows() > 0
                ? table.estimatedRows()
                : session.number("SELECT count(*) FROM " + table.sql());
        String identity = session.location() + " " + table.sql() + " " + mapping.describe() + " " + metric;
        var description = new RemoteCollection.Description(identity, schema, List.of(), List.of(), rows, notes);
        return new PostgresTable(session, table.sql(), mapping, description);
    }

    private List<PostgresColumn> key(Relation table, List<PostgresColumn> columns) {
        List<PostgresColumn> primaryKey = columns.stream()
                .filter(column -> column.keyPosition() > 0)
                .sorted(Comparator.comparingInt(PostgresColumn::keyPosition))
                .toList();
        if (idColumn == null && !primaryKey.isEmpty()) {
            return primaryKey;
        }
        String name = Objects.requireNonNullElse(idColumn, "id");
        String remedy = "; name a column of unique values with --id-column, or save the table as CSV for grape ingest";
        PostgresColumn id = columns.stream()
                .filter(column -> column.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> invalid("table '" + table.name() + "' has no column '" + name + "' for ids" + remedy));
        long unusable = session.number("SELECT count(*) - count(DISTINCT " + id.sql() + ") FROM " + table.sql());
        if (unusable > 0) {
            throw invalid("column '" + name + "' of '" + table.name() + "' is null or repeated in " + unusable + " rows"
                    + remedy);
        }
        return List.of(id);
    }

    private VectorSpec spec(Relation table, PostgresColumn column, List<String> notes) {
        PgVectorType type = PgVectorType.valueOf(column.vectorType());
        if (type == PgVectorType.SPARSEVEC) {
            notes.add("metric   dot for " + column.name() + ", as for all sparse vectors");
            return type.spec(0, Metric.DOT);
        }
        List<Metric> chosen = metric != null
                ? List.of(metric)
                : session.list(DISTANCES, row -> metricOf(row.getString(1)), table.sql(), column.name());
        String subject = "column '" + column.name() + "' of '" + table.name() + "'";
        if (chosen.size() > 1) {
            throw invalid(subject + " has indexes for " + chosen.toString().toLowerCase(Locale.ROOT)
                    + "; choose one with --metric");
        }
        Metric result = chosen.isEmpty() ? Metric.COSINE : chosen.getFirst();
        notes.add("metric   " + result.name().toLowerCase(Locale.ROOT) + " for " + column.name()
                + (chosen.isEmpty() ? ", which has no index; see --metric" : ""));
        List<Integer> dimension = column.dimension() > 0
                ? List.of(column.dimension())
                : session.list(
                        "SELECT cardinality(%1$s::real[]) FROM %2$s WHERE %1$s IS NOT NULL LIMIT 1"
                                .formatted(column.sql(), table.sql()),
                        row -> row.getInt(1));
        if (dimension.isEmpty()) {
            throw invalid(subject + " has neither a dimension nor a value; select other tables with --table");
        }
        return type.spec(dimension.getFirst(), result);
    }

    private static Metric metricOf(String distance) {
        return switch (distance) {
            case "l2" -> Metric.EUCLIDEAN;
            case "l1" -> Metric.MANHATTAN;
            case "ip" -> Metric.DOT;
            default -> Metric.COSINE;
        };
    }

    private static GrapeException invalid(String message) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, message);
    }

    @Override
    public void close() {
        session.close();
    }
}
