package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.node.GrapeNode;
import io.grape.node.TestNode;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.server.TestPorts;
import io.grape.server.security.KeyFile;
import io.grape.transport.FreePorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests operator commands against an in-process node, with and without API keys. */
@Tag("extended")
class OperatorCommandsSystemTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void managesCollectionsAndReportsStatus() {
        int port = TestPorts.free();
        String endpoint = "localhost:" + port;
        try (GrapeNode _ = GrapeNode.launch(TestNode.durableConfig(directory.resolve("data"), port)
                .withGroups(GroupSettings.defaults().withInitialGroups(1)))) {

            String[] create = {
                "collection", "create", "-c", "words", "--dimension", "2", "--metric", "euclidean", "-e", endpoint
            };
            assertThat(run(create)).as(err.toString()).isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("words", "dimension    2", "EUCLIDEAN");
            assertThat(run("collection", "list", "--json", "-e", endpoint)).isEqualTo(ExitCode.OK);
            assertThat(out.toString().strip())
                    .isEqualTo(
                            "[{\"name\":\"words\",\"dimension\":2,\"metric\":\"euclidean\",\"elementType\":\"float32\",\"points\":0}]");
            assertThat(run("collection", "describe", "-c", "words", "--json", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).startsWith("{\"name\":\"words\"");
            assertThat(run("collections", "--json", "-e", endpoint)).isEqualTo(ExitCode.OK);

            assertThat(run("collection", "count", "-c", "words", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).isEqualTo("0\n");
            assertThat(run("collection", "compact", "-c", "words", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("Compacted words: 0 bytes before, 0 after", "group 1 on node 0");
            assertThat(run("collection", "compact", "-c", "words", "--rebuild", "--json", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).startsWith("{\"bytesBefore\":0,\"bytesAfter\":0,\"replicas\":[{\"group\":1");
            assertPurges(endpoint);
            assertThat(run("delete", "-c", "words", "1", "2", "-e", endpoint)).isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("Deleted 0 of 2 points");
            assertThat(run("delete", "-c", "words", "1", "--json", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("\"removed\":0");
            assertThat(run("get", "-c", "words", "1", "--json", "-e", endpoint)).isEqualTo(ExitCode.CHECK_FAILED);
            assertThat(out.toString()).contains("{\"id\":\"1\",\"present\":false}");
            assertThat(run("search", "-c", "words", "--vector", "1,2", "--json", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("\"hits\":[]");

            assertThat(run("status", "-e", endpoint)).isEqualTo(ExitCode.OK);
            assertThat(out.toString())
                    .startsWith("green  1 of 1 nodes up, metadata leader is node 0")
                    .doesNotContain("\u001b[");
            assertThat(run("status", "--json", "-e", endpoint)).isEqualTo(ExitCode.OK);
            assertThat(out.toString())
                    .contains(
                            "\"health\":\"green\"",
                            "\"role\":\"leader\"",
                            "\"group\":1,\"leader\":0",
                            "\"shards\":1024");
            assertThat(run("top", "--iterations", "2", "--interval", "0.1", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("entries committed per second");

            assertThat(run("collection", "drop", "-c", "words", "-e", endpoint)).isEqualTo(ExitCode.USAGE);
            assertThat(run("collection", "drop", "-c", "words", "--yes", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(run("collection", "describe", "-c", "words", "-e", endpoint))
                    .isEqualTo(ExitCode.REJECTED);
        }
    }

    @Test
    void pointCommandsSupportNumericAndUuidIds() throws Exception {
        int port = TestPorts.free();
        String endpoint = "localhost:" + port;
        String uuid = "6b1f8a0e-3c1d-4f53-9d61-5d0e8f3a9c22";
        Path file = Files.writeString(
                directory.resolve("films.jsonl"),
                "{\"id\":1,\"vector\":[1,2],\"payload\":\"Alien\"}\n{\"id\":\"" + uuid + "\",\"vector\":[3,4]}\n");
        try (GrapeNode node = GrapeNode.launch(TestNode.durableConfig(directory.resolve("data"), port)
                .withGroups(GroupSettings.defaults().withInitialGroups(1)))) {
            assertThat(node.config().nodeId()).isZero();
            assertThat(run("ingest", file.toString(), "-c", "films", "--create", "-e", endpoint))
                    .as(err.toString())
                    .isEqualTo(ExitCode.OK);
            assertThat(run("collection", "count", "-c", "films", "--json", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("{\"points\":2,\"positions\":[{\"group\":1,\"index\":");
            assertThat(run("collection", "scroll", "-c", "films", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString().lines()).hasSize(2).anyMatch(line -> line.startsWith(uuid + "  version "));
            assertThat(run(
                            "collection",
                            "scroll",
                            "-c",
                            "films",
                            "--limit",
                            "1",
                            "--vectors",
                            "--json",
                            "-e",
                            endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString().lines())
                    .singleElement()
                    .satisfies(line -> assertThat(line)
                            .contains(
                                    "\"id\":\"1\"",
                                    "\"payload\":{\"text\":\"Alien\"}",
                                    "\"vector\":[0.4472136,0.8944272]"));
            assertThat(run("node", "remove", "9", "-e", endpoint)).isEqualTo(ExitCode.CONFIGURATION);
            assertThat(err.toString()).contains("node 9 is not a cluster member");
            assertChangesListBothIds(endpoint, uuid);
            assertThat(run("get", "-c", "films", uuid, "1", "--vectors", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains(uuid + "  version", "[0.6,0.8]");
            assertThat(run("search", "-c", "films", "--id", uuid, "--filter-ids", uuid, "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains(uuid, "1 hits");
            assertThat(run("collection", "rename", "-c", "films", "movies", "-e", endpoint))
                    .isEqualTo(ExitCode.OK);
            assertThat(run("delete", "-c", "movies", uuid, "-e", endpoint)).isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("Deleted 1 of 1 points");
        }
    }

    private void assertChangesListBothIds(String endpoint, String uuid) {
        assertThat(run("collection", "changes", "-c", "films", "--group", "9", "-e", endpoint))
                .isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("--group 9 is not a data group");
        assertThat(run("collection", "changes", "-c", "films", "-e", endpoint)).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("upserted  1 " + uuid);
        assertThat(run(
                        "collection",
                        "changes",
                        "-c",
                        "films",
                        "--group",
                        "1",
                        "--limit",
                        "1",
                        "--follow",
                        "--json",
                        "-e",
                        endpoint))
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("\"kind\":\"upserted\",\"ids\":[\"1\",\"" + uuid + "\"]");
    }

    @Test
    void enforcesApiKeyRoles() throws Exception {
        int port = TestPorts.free();
        String endpoint = "localhost:" + port;
        Path keys = directory.resolve("keys.yaml");
        Path reader = addKey(keys, "reader", "read");
        Path admin = addKey(keys, "boss", "admin");
        assertThat(run("keys", "list", "--json", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .contains("[{\"name\":\"reader\",\"role\":\"read\"},{\"name\":\"boss\",\"role\":\"admin\"}]");

        assertThat(run("keys", "add", "shop", "--role=admin", "--collections=shop", "--file", keys.toString()))
                .isEqualTo(ExitCode.OK);
        Path scoped = Files.writeString(directory.resolve("shop.key"), out.toString());

        NodeConfig config = NodeConfigFile.single(
                directory.resolve("data"),
                port,
                Map.of("GRAPE_SECURITY_KEYS_FILE", keys.toString(), "GRAPE_HTTP_ENABLED", "false"));
        try (GrapeNode node = GrapeNode.launch(config)) {
            assertThat(node.config().operation().security().keysFile()).isEqualTo(keys);
            assertThat(run("status", "-e", endpoint)).isEqualTo(ExitCode.REJECTED);
            assertThat(err.toString()).contains("AUTHENTICATION_FAILED");
            assertThat(run("status", "-e", endpoint, "--api-key-file", reader.toString()))
                    .isEqualTo(ExitCode.OK);
            assertThat(run("status", "-e", endpoint, "--api-key-file", scoped.toString()))
                    .isEqualTo(ExitCode.REJECTED);
            assertThat(err.toString()).contains("FORBIDDEN");
            String[] create = {
                "collection", "create", "-c", "words", "--dimension", "2", "--metric", "dot", "-e", endpoint
            };
            assertThat(run(concat(create, "--api-key-file", reader.toString()))).isEqualTo(ExitCode.REJECTED);
            assertThat(err.toString()).contains("FORBIDDEN", "CREATE_COLLECTION", "admin role");
            assertThat(run(concat(create, "--api-key-file", admin.toString()))).isEqualTo(ExitCode.OK);
            assertThat(run("collections", "-e", endpoint, "--api-key-file", reader.toString()))
                    .isEqualTo(ExitCode.OK);
            assertThat(run("delete", "-c", "words", "1", "-e", endpoint, "--api-key-file", reader.toString()))
                    .isEqualTo(ExitCode.REJECTED);
        }
    }

    @Test
    void keyOfOneShardKeyImportsAndReadsWithoutNamingIt() throws Exception {
        int port = FreePorts.find(1).getFirst();
        Path keys = directory.resolve("keys.yaml");
        String[] admin = {
            "-e",
            "localhost:" + port,
            "-c",
            "notes",
            "--api-key-file",
            addKey(keys, "boss", "admin").toString()
        };
        String[] add = {"keys", "add", "seven", "--shard-key", "\"7\"", "--file", keys.toString()};
        assertThat(run(concat(add, "--role=admin"))).isNotEqualTo(ExitCode.OK);
        assertThat(err.toString()).contains("use the role read or write");
        assertThat(run(concat(add, "--role=write"))).isEqualTo(ExitCode.OK);
        String[] tenant = admin.clone();
        tenant[5] = Files.writeString(directory.resolve("seven.key"), out.toString())
                .toString();
        assertThat(run("keys", "list", "--json", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("\"shardKeys\":[\"7\"]");
        String rows = Files.writeString(directory.resolve("rows.jsonl"), "{\"id\": 1, \"vector\": [1, 0]}")
                .toString();

        try (var _ = GrapeNode.launch(NodeConfigFile.single(
                directory.resolve("data"),
                port,
                Map.of("GRAPE_SECURITY_KEYS_FILE", keys.toString(), "GRAPE_HTTP_ENABLED", "false")))) {
            assertThat(run(concat(new String[] {"ingest", rows, "--create", "--shard-key", "7"}, admin)))
                    .isEqualTo(ExitCode.OK);

            assertThat(run(concat(new String[] {"ingest", rows, "--delete-missing"}, tenant)))
                    .as(err.toString())
                    .isEqualTo(ExitCode.OK);

            assertThat(run(concat(new String[] {"collection", "count"}, tenant)))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).isEqualToIgnoringWhitespace("1");
            assertThat(run(concat(new String[] {"collection", "count"}, admin))).isEqualTo(ExitCode.OK);
            assertThat(out.toString()).isEqualToIgnoringWhitespace("2");
            assertThat(run(concat(new String[] {"export", rows + ".jsonl"}, tenant)))
                    .isEqualTo(ExitCode.REJECTED);
            assertThat(err.toString()).contains("limited to the points of the shard keys");
        }
    }

    @Test
    void keysAreAddedListedAndRemoved() throws Exception {
        Path keys = directory.resolve("keys.yaml");
        addKey(keys, "one", "write");
        assertThat(run("keys", "add", "one", "--role", "read", "--file", keys.toString()))
                .isEqualTo(ExitCode.CONFIGURATION);
        assertThat(run("keys", "add", "No Name", "--role", "read", "--file", keys.toString()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(run("keys", "list", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).containsPattern("one +write");
        assertThat(run("keys", "remove", "two", "--file", keys.toString())).isEqualTo(ExitCode.CHECK_FAILED);
        assertThat(run("keys", "remove", "one", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(run("keys", "list", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).isBlank();
    }

    @Test
    void signingSecretOutlivesChangesOfKeysUntilItIsRemoved() throws Exception {
        Path keys = directory.resolve("keys.yaml");
        addKey(keys, "one", "write");
        assertThat(KeyFile.readSecret(keys)).isNull();
        assertThat(run("keys", "secret", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        String secret = out.toString().strip();
        addKey(keys, "two", "read");
        assertThat(run("keys", "remove", "one", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(run("keys", "secret", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(out.toString().strip()).hasSize(64).isEqualTo(secret);

        assertThat(run("keys", "secret", "--remove", "--file", keys.toString())).isEqualTo(ExitCode.OK);
        assertThat(KeyFile.readSecret(keys)).isNull();
        assertThat(KeyFile.read(keys)).hasSize(1);
    }

    @Test
    void generatedCertificatesSecureANode() throws Exception {
        assertThat(run("certs", directory.toString())).isEqualTo(ExitCode.OK);
        String endpoint = "localhost:" + FreePorts.find(1).getFirst();
        String yaml = out + "cluster: {members: [{id: 0, endpoint: '" + endpoint + "'}]}";
        try (GrapeNode _ = GrapeNode.launch(NodeConfigFile.parse(yaml, directory))) {
            assertThat(run("collections", "-e", endpoint, "--timeout", "60")).isEqualTo(ExitCode.CONFIGURATION);
            assertThat(run("collections", "-e", endpoint, "--timeout", "60", "--tls-ca", directory + "/ca.pem"))
                    .isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void printedConfigurationRoundTrips() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), "raft: {heartbeat-ms: 77}");
        assertThat(run("serve", "--config", file.toString(), "--print-config")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("heartbeat-ms: 77");
        Path printed = Files.writeString(directory.resolve("printed.yaml"), out.toString());
        assertThat(NodeConfigFile.load(printed)).isEqualTo(NodeConfigFile.load(file));
    }

    @Test
    void completionScriptListsCommands() {
        assertThat(run("completion")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("complete -F", "collection", "cluster", "keys", "--endpoints");
    }

    private Path addKey(Path keys, String name, String role) throws Exception {
        assertThat(run("keys", "add", name, "--role", role, "--file", keys.toString()))
                .isEqualTo(ExitCode.OK);
        return Files.writeString(directory.resolve(name + ".key"), out.toString());
    }

    private static String[] concat(String[] arguments, String... extraArguments) {
        String[] all = java.util.Arrays.copyOf(arguments, arguments.length + extraArguments.length);
        System.arraycopy(extraArguments, 0, all, arguments.length, extraArguments.length);
        return all;
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }

    private void assertPurges(String endpoint) {
        assertThat(run("purge", "-c", "words", "-e", endpoint)).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("Purged words on nodes [0]", "snapshots are not changed");
        assertThat(run("purge", "-c", "wrods", "--json", "-e", endpoint)).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("\"collectionExists\":false", "check the spelling");
    }
}
