package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cli.ExitCode;
import io.grape.cli.GrapeCli;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.Import;
import io.grape.ingest.Migrate;
import io.grape.ingest.remote.PostgresSource;
import io.grape.ingest.remote.RemoteSource;
import io.grape.model.Payloads;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.transport.FreePorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code grape migrate} against PostgreSQL with pgvector, as a user who can only read. */
class PostgresMigrateTest {
    @TempDir
    private static Path directory;

    private static int port;
    private static String url;
    private static String endpoint;
    private static GrapeClient client;

    @TempDir
    private Path state;

    @BeforeAll
    static void start() throws Exception {
        port = FreePorts.find(1).iterator().next();
        url = "postgresql://reader:p%40ss@127.0.0.1:" + port + "/postgres";
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        control("initdb", "-o", "-U admin -A trust -E UTF8 --no-locale --no-sync");
        Files.writeString(
                directory.resolve("data/pg_hba.conf"),
                "host all admin 127.0.0.1/32 trust\nhost all reader 127.0.0.1/32 scram-sha-256\n");
        control("start", "-l", directory + "/postgres.log", "-o", "-F -h 127.0.0.1 -k '' -p " + port);
        sql("CREATE EXTENSION vector; CREATE USER reader PASSWORD 'p@ss'; GRANT pg_read_all_data TO reader");
        endpoint = ProcessCluster.shared(1).address(1);
        client = GrapeClient.connect(ClientConfig.of(endpoint));
    }

    @AfterAll
    static void stop() throws Exception {
        CloseHelper.close(client);
        control("stop", "-m", "immediate");
    }

    private static void control(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "-C", directory.toString()));
        if (System.getProperty("user.name").equals("root")) {
            // PostgreSQL refuses to run as root.
            command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        }
        String bin = System.getenv("PGVECTOR_BIN");
        command.addAll(List.of(bin == null ? "pg_ctl" : bin + "/pg_ctl", "-D", directory + "/data"));
        command.addAll(List.of(arguments));
        Programs.run(Map.of(), command.toArray(String[]::new));
    }

    private static void sql(String statements) throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=admin");
                Statement statement = connection.createStatement()) {
            statement.execute(statements);
        }
    }

    private String migrate(int exitCode, String... options) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        List<String> words =
                new ArrayList<>(List.of("migrate", url, "-e", endpoint, "--timeout=60", "--state=" + state));
        words.addAll(List.of(options));
        assertThat(GrapeCli.run(writer, writer, words.toArray(String[]::new)))
                .as("%s", output)
                .isEqualTo(exitCode);
        return output.toString();
    }

    private void copyHalf(RemoteSource remote, String name) {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        Migrate migrate = Migrate.from(remote.open(name)).stateDirectory(state).listener((fraction, _, _) -> {
            if (fraction > 0.5 && isRunning.getAndSet(false)) {
                throw new GrapeException(ErrorCode.IO_FAILURE, "interrupted");
            }
        });
        assertThatThrownBy(() -> migrate.run(ClientConfig.of(endpoint), name))
                .hasMessageContainingAll("interrupted", "Progress is saved");
    }

    private static Hit get(String collection, String id) {
        return client.collection(collection)
                .retrieve(RetrieveRequest.of(List.of(Import.pointId(id))).withVectors(VectorSelector.ALL))
                .getFirst();
    }

    @Test
    void copyOutlastsTheTransactionTimeoutOfItsRole() throws Exception {
        sql("""
                CREATE VIEW unhurried AS SELECT 1 AS id, '[1,0]'::vector(2) AS v FROM pg_sleep(0.6);
                ALTER ROLE reader SET transaction_timeout = '500ms'
                """);
        try {
            assertThat(migrate(ExitCode.OK, "--table=unhurried", "--metric=dot"))
                    .contains("Verified");
        } finally {
            sql("ALTER ROLE reader RESET transaction_timeout; DROP VIEW unhurried");
        }
    }

    @Test
    void copiesEveryVectorTypeWithTheMetricOfItsIndex() throws Exception {
        sql("""
                CREATE SCHEMA shop;
                CREATE TABLE shop."Items" (id bigint PRIMARY KEY, v vector(2), h halfvec(2), s sparsevec(9),
                    "what?" text, p int[], t timestamptz, payload jsonb);
                CREATE INDEX ON shop."Items" USING hnsw (h halfvec_ip_ops);
                CREATE INDEX ON shop."Items" USING hnsw ((v::halfvec(2)) halfvec_l2_ops);
                INSERT INTO shop."Items" VALUES
                    (1, '[0.1,2]', '[0.5,-3]', '{1:1.5,9:2}/9', 'é', '{1,2}', '2020-01-02 03:00+01', '{"a": 1.5}');
                INSERT INTO shop."Items" (id) VALUES (-2)
                """);

        assertThat(migrate(ExitCode.OK, "--table=shop.Items", "--as=pg_items"))
                .contains("euclidean for v", "dot for h", "2 sampled points match");

        Hit hit = get("pg_items", "1");
        assertThat(hit.vectors())
                .isEqualTo(Map.of(
                        "v",
                        Vector.dense(0.1f, 2),
                        "h",
                        Vector.dense(0.5f, -3),
                        "s",
                        Vector.sparse(new int[] {0, 8}, new float[] {1.5f, 2})));
        assertThat(Payloads.value(hit.payload()))
                .isEqualTo(Payloads.of(
                        Map.of("id", 1, "what?", "é", "p", List.of(1, 2), "t", "2020-01-02T02:00:00+00:00", "a", 1.5)));
        assertThat(get("pg_items", "-2").vectors()).isEmpty();
        assertThat(migrate(ExitCode.CONFIGURATION, "--table=absent")).contains("shop.Items");
    }

    @Test
    void unsuitableTableDoesNotStopTheOthers() throws Exception {
        sql("""
                CREATE TABLE a_without_key (v vector(2));
                CREATE TABLE b_with_key (id int PRIMARY KEY, v vector(2));
                INSERT INTO b_with_key VALUES (1, '[0.6,0.8]');
                CREATE TABLE "a/b" AS SELECT * FROM b_with_key;
                CREATE SCHEMA shop;
                CREATE DOMAIN shop.embedding AS halfvec(2);
                CREATE TABLE shop.domains AS SELECT id, v::shop.embedding FROM b_with_key;
                CREATE TABLE shop.tokens (id int PRIMARY KEY, v vector(2)[]);
                CREATE TABLE shop.floats (id int PRIMARY KEY, v real[]);
                CREATE MATERIALIZED VIEW shop.cached AS SELECT * FROM b_with_key
                """);

        assertThat(migrate(ExitCode.CHECK_FAILED))
                .contains("--id-column", "Verified 'b_with_key'", "--as", "not copied: a/b, a_without_key, shop.tokens")
                .contains("Verified 'shop.domains'", "Skipped 'shop.floats'", "Skipped 'shop.cached'")
                .doesNotContain("pg_");
    }

    @Test
    void metricIsNeverGuessed() throws Exception {
        sql("""
                CREATE SCHEMA shop;
                CREATE TABLE shop.shelves (id int PRIMARY KEY, v vector(2), s sparsevec(9));
                CREATE INDEX ON shop.shelves USING hnsw (v vector_l2_ops);
                CREATE INDEX ON shop.shelves USING hnsw (s sparsevec_l2_ops);
                INSERT INTO shop.shelves VALUES (1, '[1,0]'), (2, '[40,0]');
                CREATE VIEW shop.shown AS SELECT id, v FROM shop.shelves
                """);

        assertThat(migrate(ExitCode.CONFIGURATION, "--table=shop.shelves")).contains("sparse vectors by dot product");
        assertThat(migrate(ExitCode.CONFIGURATION, "--table=shop.shown")).contains("give --metric");
        assertThat(client.findCollection("shop.shown")).isEmpty();
        assertThat(migrate(ExitCode.OK, "--table=shop.shown", "--metric=euclidean"))
                .contains("euclidean for v");
    }

    @Test
    void columnHasTheSamePathInEveryRow() throws Exception {
        sql("""
                CREATE SCHEMA shop;
                CREATE TABLE shop.notes (id text PRIMARY KEY, "it's" int, payload json, v vector(2));
                INSERT INTO shop.notes VALUES ('1', 5, '{"a": 1}'), ('2', 5, '{"it''s": 2}'), ('x', 5, '[]'), ('4', 5, NULL);
                CREATE VIEW shop.conflicting AS SELECT * FROM shop.notes WHERE id <> 'x';
                CREATE VIEW shop.irregular AS SELECT * FROM shop.notes WHERE id <> '2';
                CREATE VIEW shop.flat AS SELECT * FROM shop.notes WHERE id IN ('1', '4')
                """);

        migrate(ExitCode.OK, "--metric=dot", "--table=shop.conflicting", "--table=shop.irregular", "--table=shop.flat");

        assertThat(get("shop.conflicting", "1").payload().propertyNames()).containsOnly("it's", "payload");
        assertThat(get("shop.irregular", "1").payload().propertyNames()).containsOnly("id", "it's", "payload");
        assertThat(get("shop.flat", "1").payload().propertyNames()).containsOnly("it's", "a");
        assertThat(get("shop.flat", "4").payload().propertyNames()).containsOnly("it's");
    }

    @AfterEach
    void dropTables() throws Exception {
        sql(
                "DROP SCHEMA IF EXISTS shop CASCADE; DROP TABLE IF EXISTS a_without_key, b_with_key, chunks, mixed, hidden");
    }

    @Test
    void resumesWithinACompositeKey() throws Exception {
        sql("""
                CREATE TABLE chunks (n int, doc text, v vector(2), PRIMARY KEY (doc, n));
                INSERT INTO chunks SELECT i, 'd' || i % 3, ARRAY[i, 1] FROM generate_series(1, 6000) i
                """);
        try (var remote = PostgresSource.connect(URI.create(url), "", null, Metric.COSINE)) {
            copyHalf(remote, "chunks");
        }

        assertThat(migrate(ExitCode.OK, "--table=chunks", "--metric=cosine"))
                .contains("Resumed after", "both sides have 6,000 points")
                .doesNotContain("Copied 6,000");

        assertThat(get("chunks", "(d2,5)").payload().get("n").asInt()).isEqualTo(5);
    }

    @Test
    void reportsEveryRowThatWouldBeLost() throws Exception {
        sql("""
                CREATE TABLE mixed (id int, name text, v vector);
                INSERT INTO mixed VALUES (1, 'a', '[1,2]'), (1, 'b', '[1,2,3]');
                CREATE TABLE hidden (id int PRIMARY KEY, v vector(1));
                ALTER TABLE hidden ENABLE ROW LEVEL SECURITY
                """);

        assertThat(migrate(ExitCode.CONFIGURATION, "--table=mixed")).contains("null or repeated in 1 rows");
        assertThat(migrate(ExitCode.CONFIGURATION, "--table=mixed", "--id-column=name"))
                .contains("dimensions [2, 3]");
        sql("UPDATE mixed SET name = '', v = '[3,4]' WHERE name = 'b'");
        assertThat(migrate(ExitCode.CHECK_FAILED, "--table=mixed", "--id-column=name", "--metric=dot"))
                .contains("1 point was rejected");
        assertThat(migrate(ExitCode.FAULT, "--table=hidden")).contains("row-level security");
    }

    @Test
    void numericIsNeverRoundedSilently() throws Exception {
        sql("""
                CREATE TABLE prices (id int PRIMARY KEY, price numeric, ratio float8, v vector(1));
                INSERT INTO prices VALUES (1, 19.990, 1e23, '[1]'), (2, 12345678901234567.89, 0.1, '[1]')
                """);

        assertThat(migrate(ExitCode.CHECK_FAILED, "--table=prices"))
                .contains("1 point was rejected", "12345678901234567.89");
        assertThat(get("prices", "1").payload().get("price").asDouble()).isEqualTo(19.99);
    }

    @Test
    void demandForTlsIsNotIgnored() {
        for (String parameter : List.of("channel_binding=require", "sslrootcert=system", "require_auth=md5")) {
            assertThatThrownBy(() -> PostgresSource.connect(URI.create(url + "?" + parameter), "", null, null))
                    .as(parameter)
                    .hasMessageContaining("cannot read");
        }
    }
}
