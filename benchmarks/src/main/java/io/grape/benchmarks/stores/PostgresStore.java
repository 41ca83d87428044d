package io.grape.benchmarks.stores;

import com.pgvector.PGvector;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * PostgreSQL with pgvector. The HNSW index is created after the initial load, as the pgvector documentation
 * recommends.
 */
final class PostgresStore implements VectorStore {
    /** PostgreSQL cannot run as root. */
    private static final String ROOT = "root";

    private static final String NOBODY = "nobody";
    private static final int CONNECTIONS = 64;

    private final ServerProcess server;
    private final String url;
    private final boolean isAngular;
    private final String version;

    /** Thrown when the PostgreSQL installation does not include the pgvector extension. */
    static final class MissingPgvectorException extends IOException {
        private static final long serialVersionUID = 1L;

        MissingPgvectorException(Path binDir) {
            super("pgvector is not installed for PostgreSQL in " + binDir);
        }
    }

    private PostgresStore(ServerProcess server, String url, boolean isAngular, String version) {
        this.server = server;
        this.url = url;
        this.isAngular = isAngular;
        this.version = version;
    }

    /**
     * Initialises and starts a server in an empty directory.
     *
     * @param binDir directory containing {@code postgres} and {@code initdb}, from an installation with pgvector
     */
    static VectorStore start(Path binDir, Path home, int dimension, boolean isAngular) throws IOException {
        Files.createDirectories(home);
        Path data = Files.createDirectory(home.resolve("data"));
        List<String> runAsPrefix = runAsPrefix(data);
        ServerProcess.run(
                command(runAsPrefix, binDir.resolve("initdb"), "-D", data, "-U", "grape", "-A", "trust", "--no-locale"),
                home.resolve("initdb.log"));
        int port = FreePorts.find(1).getFirst();
        ServerProcess server = ServerProcess.start(
                command(
                        runAsPrefix,
                        binDir.resolve("postgres"),
                        "-D",
                        data,
                        "-p",
                        port,
                        "-c",
                        "listen_addresses=127.0.0.1",
                        "-c",
                        "unix_socket_directories=",
                        "-c",
                        "shared_buffers=2GB",
                        "-c",
                        "maintenance_work_mem=2GB",
                        "-c",
                        "max_wal_size=8GB",
                        "-c",
                        "max_connections=" + CONNECTIONS),
                home.resolve("postgres.log"),
                port);
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=grape&reWriteBatchedInserts=true";
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            if (!hasPgvector(statement)) {
                throw new MissingPgvectorException(binDir);
            }
            statement.execute("CREATE EXTENSION vector");
            statement.execute("CREATE TABLE points (id bigint PRIMARY KEY, embedding vector(" + dimension + "))");
            return new PostgresStore(server, url, isAngular, version(statement));
        } catch (MissingPgvectorException ex) {
            server.close();
            throw ex;
        } catch (SQLException ex) {
            server.close();
            throw new IOException(ex);
        }
    }

    private static boolean hasPgvector(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT 1 FROM pg_available_extensions WHERE name = 'vector'")) {
            return row.next();
        }
    }

    private static String version(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery(
                "SELECT current_setting('server_version'), extversion FROM pg_extension WHERE extname = 'vector'")) {
            row.next();
            return "PostgreSQL " + row.getString(1) + ", pgvector " + row.getString(2);
        }
    }

    private static List<String> runAsPrefix(Path data) throws IOException {
        if (!ROOT.equals(System.getProperty("user.name"))) {
            return List.of();
        }
        Files.setOwner(
                data, data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(NOBODY));
        return List.of("setpriv", "--reuid=" + NOBODY, "--regid=nogroup", "--clear-groups");
    }

    private static List<String> command(List<String> runAsPrefix, Path program, Object... arguments) {
        List<String> command = new ArrayList<>(runAsPrefix);
        command.add(program.toString());
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        return command;
    }

    @Override
    public String name() {
        return "PostgreSQL with pgvector";
    }

    @Override
    public String settings() {
        return version + ", one server, fsync and synchronous_commit on, shared_buffers 2 GB, HNSW m 16,"
                + " ef_construction 64, built after the initial load, one transaction per batch";
    }

    @Override
    public Session connect() throws IOException {
        try {
            return new PostgresSession(DriverManager.getConnection(url));
        } catch (SQLException ex) {
            throw new IOException(ex);
        }
    }

    @Override
    public long finishIndexing() throws IOException {
        String operatorClass = isAngular ? "vector_cosine_ops" : "vector_l2_ops";
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE INDEX ON points USING hnsw (embedding " + operatorClass + ")");
            statement.execute("VACUUM ANALYZE points");
            return System.nanoTime();
        } catch (SQLException ex) {
            throw new IOException(ex);
        }
    }

    @Override
    public List<Integer> efValues() {
        return List.of(40, 80, 160, 320, 640, 1000);
    }

    @Override
    public double residentBytes() throws IOException {
        return ProportionalSetSize.bytes(server.pid());
    }

    @Override
    public void close() {
        server.close();
    }

    private final class PostgresSession implements Session {
        private final Connection connection;
        private final PreparedStatement upsertStatement;
        private final PreparedStatement searchStatement;
        private int currentEf;

        PostgresSession(Connection connection) throws SQLException {
            this.connection = connection;
            PGvector.registerTypes(connection);
            connection.setAutoCommit(false);
            upsertStatement = connection.prepareStatement(
                    "INSERT INTO points VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET embedding = EXCLUDED.embedding");
            searchStatement = connection.prepareStatement(
                    "SELECT id FROM points ORDER BY embedding " + (isAngular ? "<=>" : "<->") + " ? LIMIT ?");
        }

        @Override
        public void upsert(long firstId, float[][] vectors) throws IOException {
            try {
                for (int i = 0; i < vectors.length; i++) {
                    upsertStatement.setLong(1, firstId + i);
                    upsertStatement.setObject(2, new PGvector(vectors[i]));
                    upsertStatement.addBatch();
                }
                upsertStatement.executeBatch();
                connection.commit();
            } catch (SQLException ex) {
                throw new IOException(ex);
            }
        }

        @Override
        public int search(float[] query, int ef, int[] resultIds) throws IOException {
            try {
                if (ef != currentEf) {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("SET hnsw.ef_search = " + ef);
                    }
                    currentEf = ef;
                }
                searchStatement.setObject(1, new PGvector(query));
                searchStatement.setInt(2, resultIds.length);
                int count = 0;
                try (ResultSet rows = searchStatement.executeQuery()) {
                    while (rows.next()) {
                        resultIds[count++] = (int) rows.getLong(1);
                    }
                }
                connection.commit();
                return count;
            } catch (SQLException ex) {
                throw new IOException(ex);
            }
        }

        @Override
        public void close() throws IOException {
            try {
                connection.close();
            } catch (SQLException ex) {
                throw new IOException(ex);
            }
        }
    }
}
