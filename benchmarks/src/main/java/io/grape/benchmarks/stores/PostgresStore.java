package io.grape.benchmarks.stores;

import com.pgvector.PGvector;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.stores.VectorStore.Api;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.testbed.process.Subprocess;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** PostgreSQL with pgvector. By default, the HNSW index is created after the initial load, as pgvector recommends. */
public final class PostgresStore implements VectorStore, VectorStore.Api, StreamingStore {
    private static final String NAME = "PostgreSQL with pgvector";
    private static final String UPSERT = "INSERT INTO points VALUES (?, ?, ?::jsonb) ON CONFLICT (id)"
            + " DO UPDATE SET embedding = EXCLUDED.embedding, payload = EXCLUDED.payload";

    private final Path program;
    private final ConnectionPool<Connection> connections;
    private final boolean isAngular;
    private final Path data;
    private Subprocess server;
    private String indexing = "built after the initial load";

    private PostgresStore(Path program, int port, boolean isAngular, Path data) throws IOException {
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=grape&reWriteBatchedInserts=true";
        this.program = program;
        this.server = launch(program, data);
        this.data = data;
        this.isAngular = isAngular;
        this.connections = new ConnectionPool<>(() -> {
            Connection connection = DriverManager.getConnection(url);
            PGvector.registerTypes(connection);
            return connection;
        });
    }

    /** Starts {@code postgres} in an empty directory. Returns null if the installation lacks pgvector. */
    public static @Nullable PostgresStore start(Path program, Path home, int dimension, boolean isAngular)
            throws IOException {
        Path data = Files.createDirectory(home.resolve("data"));
        Subprocess.run(command(program.resolveSibling("initdb"), data, "-U", "grape", "-A", "trust", "--no-locale"));
        int port = FreePorts.find(1).getFirst();
        Files.writeString(data.resolve("postgresql.conf"), """
                listen_addresses = '127.0.0.1'
                port = %d
                unix_socket_directories = ''
                shared_buffers = 2GB
                maintenance_work_mem = 2GB
                max_wal_size = 8GB
                """.formatted(port), StandardOpenOption.APPEND);
        PostgresStore store = new PostgresStore(program, port, isAngular, data);
        if (store.execute("SELECT name FROM pg_available_extensions WHERE name = 'vector'")
                .isEmpty()) {
            store.close();
            return null;
        }
        store.execute("CREATE EXTENSION vector");
        store.connections.close(); // the driver has cached that the vector type is unknown
        store.execute(
                "CREATE TABLE points (id bigint PRIMARY KEY, embedding vector(" + dimension + "), payload jsonb)");
        return store;
    }

    private static Subprocess launch(Path program, Path data) throws IOException {
        return Subprocess.start(List.of(command(program, data)), data.resolveSibling("postgres.log"))
                .awaitOutput("ready to accept connections");
    }

    /** Starts the server again after {@link #close}. */
    public void reopen() throws IOException {
        server = launch(program, data);
    }

    /** Creates the index before any point is written, and returns this store. */
    PostgresStore indexIncrementally() {
        createIndex();
        // Otherwise a plan that was cached for the small table would keep scanning it.
        execute("ALTER ROLE grape SET enable_seqscan = off");
        // Otherwise deleted rows use up the candidate list until the next vacuum.
        execute("ALTER ROLE grape SET hnsw.iterative_scan = strict_order");
        setEf(Peers.DEFAULT_EF);
        indexing = "created before the load, iterative scans, default autovacuum";
        return this;
    }

    private static String[] command(Path program, Path data, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(Peers.unprivileged(data, program.toString(), "-D", data.toString()));
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    /** Runs a statement and returns its first value, or an empty string if it has none. */
    public String execute(String sql) {
        return connections.call(connection -> {
            try (Statement statement = connection.createStatement()) {
                boolean hasRow =
                        statement.execute(sql) && statement.getResultSet().next();
                return hasRow ? statement.getResultSet().getString(1) : "";
            }
        });
    }

    @Override
    public String settings() {
        return "PostgreSQL " + execute("SHOW server_version") + ", pgvector "
                + execute("SELECT extversion FROM pg_extension WHERE extname = 'vector'")
                + "; durability: fsync and synchronous_commit on; freshness: visible at commit;"
                + " shared_buffers 2 GB, one transaction per batch, HNSW m 16, ef_construction 64, " + indexing;
    }

    @Override
    public Map<String, Api> apis() {
        return Map.of(NAME, this);
    }

    @Override
    public Map<String, Search> prepareFilteredSearches() {
        String year = "((payload->>'year')::int)";
        execute("CREATE INDEX ON points (" + year + ")");
        execute("ANALYZE points");
        // Otherwise a search returns only the matches that are in its first candidate list.
        execute("ALTER ROLE grape SET hnsw.iterative_scan = relaxed_order");
        connections.close();
        return Map.of(NAME, query -> searchWhere(year + " < " + YEAR_LIMIT, query));
    }

    @Override
    public double finishIndexing() {
        long startNs = System.nanoTime();
        createIndex();
        execute("VACUUM ANALYZE points");
        return (System.nanoTime() - startNs) / 1e9;
    }

    private void createIndex() {
        execute("CREATE INDEX ON points USING hnsw (embedding vector_" + (isAngular ? "cosine" : "l2") + "_ops)");
    }

    @Override
    public void setEf(int ef) {
        execute("ALTER ROLE grape SET hnsw.ef_search = " + ef);
        connections.close(); // the setting applies to new connections
    }

    @Override
    public List<Long> pids() {
        return List.of(server.pid());
    }

    @Override
    public void upsert(List<Point> points) {
        connections.call(connection -> {
            try (PreparedStatement upsert = connection.prepareStatement(UPSERT)) {
                for (Point point : points) {
                    upsert.setLong(1, point.id().number());
                    upsert.setObject(2, new PGvector(VectorStore.vectorOf(point)));
                    upsert.setString(
                            3,
                            point.payload().isEmpty() ? null : point.payload().toString());
                    upsert.addBatch();
                }
                return upsert.executeBatch();
            }
        });
    }

    @Override
    public void delete(long[] ids) {
        connections.call(connection -> {
            try (PreparedStatement delete = connection.prepareStatement("DELETE FROM points WHERE id = ANY (?)")) {
                delete.setObject(1, ids);
                return delete.executeUpdate();
            }
        });
    }

    @Override
    public List<Path> dataDirectories() {
        return List.of(data);
    }

    @Override
    public int[] search(float[] query) {
        return searchWhere("true", query);
    }

    /** Like {@link #search}, among the points that satisfy an SQL condition. */
    public int[] searchWhere(String condition, float[] query) {
        return select(
                "id, payload",
                condition,
                query,
                row -> Points.checkedId(row.getLong(1), Payloads.parse(row.getString(2))));
    }

    @Override
    public int[] nearestIds(float[] query) {
        return select("id", "true", query, row -> row.getInt(1));
    }

    private int[] select(
            String columns, String condition, float[] query, ConnectionPool.Call<ResultSet, Integer> idOf) {
        // The driver caches the prepared statement for each connection.
        String sql = "SELECT " + columns + " FROM points WHERE " + condition + " ORDER BY embedding "
                + (isAngular ? "<=>" : "<->") + " ? LIMIT " + Points.K;
        return connections.call(connection -> {
            try (PreparedStatement search = connection.prepareStatement(sql)) {
                search.setObject(1, new PGvector(query));
                IntStream.Builder ids = IntStream.builder();
                ResultSet rows = search.executeQuery();
                while (rows.next()) {
                    ids.add(idOf.apply(rows));
                }
                return ids.build().toArray();
            }
        });
    }

    @Override
    public void close() {
        connections.close();
        server.close();
    }
}
