package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.TestSettings;
import io.grape.raft.journal.SyncPolicy;
import io.grape.store.config.NodeLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigFileTest {
    private static final Path BASE = Path.of("/base");

    @TempDir
    Path directory;

    @Test
    void rejectsPathThatTheFileSystemCannotRepresent() {
        assertThatThrownBy(() -> NodeConfigFile.single(directory, 9410, Map.of("GRAPE_DATA_DIRECTORY", "\"a\\0b\"")))
                .isInstanceOf(GrapeException.class)
                .hasMessageContainingAll("data.directory", "not a valid path");
    }

    @Test
    void readsEveryKey() {
        NodeConfig config = NodeConfigFile.parse("""
                node:    {id: 1}
                cluster: {members: [{id: 0, endpoint: "localhost:9410"}, {id: 1, endpoint: "localhost:9411"}]}
                data:    {directory: d1}
                sync:    {policy: async, interval-ms: 7}
                raft:    {heartbeat-ms: 20, election-timeout-ms: 300}
                journal: {segment-mib: 16, min-free-mib: 5}
                aeron:   {external: true, directory: /dev/shm/x}
                limits:  {max-batch-points: 10, max-k: 5, max-sessions: 3, budget-mib: 64}
                clients: {expiry-ms: 60000}
                """, BASE);
        assertThat(config.nodeId()).isEqualTo(1);
        assertThat(config.endpoint()).isEqualTo("localhost:9411");
        assertThat(config.members()).map(MemberConfig::nodeId).containsExactlyInAnyOrder(0, 1);
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/base/d1"));
        assertThat(config.syncPolicy()).isEqualTo(SyncPolicy.ASYNC);
        assertThat(config.timing()).isEqualTo(new NodeTiming(20, 300, 7, 60_000, 0));
        assertThat(config.journal()).isEqualTo(TestSettings.journal(16, 5));
        assertThat(config.aeron())
                .isEqualTo(new AeronSettings(
                        null, true, "/dev/shm/x", AeronSettings.embedded().idle(), true, Map.of()));
        assertThat(config.limits().maxBatchPoints()).isEqualTo(10);
        assertThat(config.limits().maxK()).isEqualTo(5);
        assertThat(config.limits().maxSessions()).isEqualTo(3);
        assertThat(config.limits().budgetBytes()).isEqualTo(64L << 20);
    }

    @Test
    void omittedKeysUseDefaults() {
        NodeConfig config = NodeConfigFile.parse("node: {id: 3}", BASE);
        assertThat(config.members()).containsExactly(new MemberConfig(3, "localhost:9410"));
        assertThat(config.syncPolicy()).isEqualTo(SyncPolicy.FORCE);
        assertThat(config.timing()).isEqualTo(NodeTiming.defaults());
        assertThat(config.limits()).isEqualTo(NodeLimits.defaults());
    }

    @ParameterizedTest(name = "{0} -> {1}")
    @CsvSource(delimiter = '|', textBlock = """
                    nod: {id: 1}                                             | nod: unknown key; did you mean node?
                    node: {idd: 1}                                           | node.idd: unknown key; did you mean node.id?
                    clients: {expiry-ms: 9999}                               | clients.expiry-ms must be at least 10000
                    node: 1                                                  | node: must be a map
                    [1, 2]                                                   | must be a map
                    node: {id: one}                                          | node.id: 'one' is not an integer
                    node: {id: 40000}                                        | node.id must be between 0 and 32767
                    cluster: {members: 7}                                    | cluster.members: must be a list
                    cluster: {members: [{id: 0}]}                            | each member must be
                    node: {weight: [1]}                                      | node.weight: '[1]' is not a number
                    node: {weight: 0}                                        | node.weight: 0.0 must be above 0
                    node: {weight: 512}                                      | node.weight: 512.0 must be above 0 and at most 100
                    cluster: {members: [{id: 1, endpoint: "h:1"}]}           | node.id: 0 is not among
                    cluster: {members: [{id: 0, endpoint: "h"}]}             | is not host:port
                    cluster: {members: [{id: 0, endpoint: "h:70000"}]}       | is not host:port
                    cluster: {members: [{id: 0, endpoint: "h:1"}, {id: 0, endpoint: "h:2"}]} | same id
                    sync: {policy: sometimes}                                | sync.policy
                    raft: {heartbeat-ms: 200}                                | election-timeout-ms
                    raft: {heartbeat-ms: 0}                                  | heartbeat-ms
                    raft: {election-priority: 101}                           | raft.election-priority: unknown key
                    raft: {lease-percent: 91}                                | raft.lease-percent must be between 0 and 90
                    journal: {back-end: direct}                              | is not one of write, mapped
                    journal: {segment-mib: 1}                                | journal.segment-mib
                    aeron: {external: true}                                  | aeron.external
                    threads: {processors: 1}                                 | threads.processors: must be a map
                    threads: {processors: {index: 1}}                        | threads.processors: 'index' is not one of [pipeline, sync, apply, query]
                    threads: {processors: {apply: -1}}                       | -1 is not a valid CPU number
                    threads: {processors: {apply: any}}                      | any is not a valid CPU number
                    limits: {max-k: -1}                                      | limits
                    http: {enabled: maybe}                                   | http.enabled: 'maybe' is not true or false
                    http: {port: 70000}                                      | http.port
                    tls: {certificate: x}                                    | must be set together
                    limits: {max-points: 3}                                  | did you mean limits.max-
                    limits: {max-sessions: -2}                               | limits.max-sessions must be at least 1, but is -2
                    limits: {budget-mib: 0}                                  | limits.budget-mib must be at least 1, but is 0
                    limits: {max-k: 3000000000}                              | max-k: '3000000000' is not an integer of at most 2147483647
                    checkpoint: {interval-s: 0}                              | checkpoint.interval-s must be at least 1, but is 0
                    sync: {interval-ms: 0}                                   | sync.interval-ms must be at least 1, but is 0
                    journal: {segment-mib: 48}                               | must be a power of two, but is 48
                    cluster: {members: [{id: 0, endpoint: "h:1", joining: yes}]} | joining=yes
                    node: {id: 1, id: 2}                                     | not valid YAML
                    """)
    void rejectsInvalidConfigurationAndNamesKey(String yaml, String expectedMessage) {
        assertThatThrownBy(() -> NodeConfigFile.parse(yaml, BASE))
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void resolvesRelativeDataDirectoryAgainstFileLocation() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), "data: {directory: mine}");
        assertThat(NodeConfigFile.load(file).dataDirectory()).isEqualTo(directory.resolve("mine"));
        assertThatThrownBy(() -> NodeConfigFile.load(directory.resolve("absent.yaml")))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("absent.yaml");
    }

    @Test
    void acceptsCapitalizedBooleansAndPathsInTheHomeDirectory() {
        NodeConfig spelled = NodeConfigFile.parse("{http: {enabled: False}, data: {directory: ~/grape}}", directory);
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));

        assertThat(spelled.dataDirectory()).isEqualTo(Path.of(home, "grape"));
        assertThat(ConfigPrinter.print(spelled))
                .isEqualTo(ConfigPrinter.print(NodeConfigFile.parse(
                        "{http: {enabled: false}, data: {directory: '" + home + "/grape'}}", directory)));
    }

    @Test
    void environmentOverridesFile() {
        Map<String, String> environment = Map.of(
                "GRAPE_RAFT_HEARTBEAT_MS", "25",
                "GRAPE_HTTP_ENABLED", "false",
                "GRAPE_CLUSTER_MEMBERS", "[{id: 4, endpoint: 'a:1'}, {id: 5, endpoint: 'b:1'}]",
                "GRAPE_NODE_ID", "5",
                "GRAPE_LOG_LEVEL", "DEBUG",
                "PATH", "/bin");
        NodeConfig config = NodeConfigFile.parse("raft: {heartbeat-ms: 30}", BASE, environment);
        assertThat(config.timing().heartbeatMs()).isEqualTo(25);
        assertThat(config.operation().http().enabled()).isFalse();
        assertThat(config.members()).map(MemberConfig::nodeId).containsExactlyInAnyOrder(4, 5);
        assertThat(config.nodeId()).isEqualTo(5);
    }

    @Test
    void rejectsMisspelledEnvironmentVariable() {
        assertThatThrownBy(() -> NodeConfigFile.parse("{}", BASE, Map.of("GRAPE_RAFT_HEARTBEAT", "25")))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("did you mean GRAPE_RAFT_HEARTBEAT_MS?");
    }

    @Test
    void parsesZonesAndWeights() {
        NodeConfig config = NodeConfigFile.parse("node: {zone: east, weight: 0.5}", Path.of(""));
        assertThat(config.groups().placement().zone()).isEqualTo("east");
        assertThat(config.groups().placement().weight()).isEqualTo(0.5);
    }

    @Test
    void printedConfigurationRoundTrips() {
        NodeConfig config = NodeConfigFile.parse("""
                node:    {id: 1, zone: a, weight: 2.5}
                cluster: {members: [{id: 0, endpoint: "localhost:9410"}, {id: 1, endpoint: "[::1]:9411", joining: true}]}
                data:    {directory: "d: #1"}
                aeron:   {bind: "0.0.0.0:7", external: true, directory: "/dev/shm/it's"}
                threads: {processors: {pipeline: 3, query: 0}}
                limits:  {in-flight-mib: 8, node-budget-mib: 100}
                http:    {port: 0, plain-text: true}
                tls:     {certificate: a.pem, key: a.key, ca: ca.pem}
                security: {keys-file: keys}
                """, BASE);
        assertThat(NodeConfigFile.parse(ConfigPrinter.print(config), BASE)).isEqualTo(config);
        NodeConfig defaults = NodeConfigFile.parse("{}", BASE);
        assertThat(NodeConfigFile.parse(ConfigPrinter.print(defaults), BASE)).isEqualTo(defaults);
    }

    @Test
    void caOfCommandsDoesNotReplaceTheConfiguredOne() throws IOException {
        Path file =
                Files.writeString(directory.resolve("node.yaml"), "tls: {certificate: n.pem, key: n.key, ca: ca.pem}");
        Path own = Files.writeString(directory.resolve("ca.pem"), "this cluster");
        String copy = Path.of("")
                .toAbsolutePath()
                .relativize(Files.copy(own, directory.resolve("copy.pem")))
                .toString();
        Path other = Files.writeString(directory.resolve("other.pem"), "another cluster");
        Map<String, String> shell = Map.of("GRAPE_TLS_CA", other.toString());

        assertThatThrownBy(() -> NodeConfigFile.load(file, shell))
                .hasMessageContainingAll("GRAPE_TLS_CA", other.toString(), own.toString(), "unset");
        assertThatThrownBy(() -> ca(file, Map.of("GRAPE_TLS_CA", "absent.pem")))
                .hasMessageContainingAll("GRAPE_TLS_CA", "absent.pem", "unset");
        assertThat(ca(file, Map.of("GRAPE_TLS_CA", copy))).isEqualTo(own);
        assertThat(ca(file, Map.of("GRAPE_TLS_CA", other.toString(), "GRAPE_TLS_CERTIFICATE", "o.pem")))
                .isEqualTo(other);
        Files.delete(own);
        assertThat(ca(file, shell)).isEqualTo(other);
    }

    private static Path ca(Path file, Map<String, String> environment) {
        return NodeConfigFile.load(file, environment).operation().security().ca();
    }

    @Test
    void singleNodeAppliesEnvironmentOverrides() {
        NodeConfig config = NodeConfigFile.single(directory, 9999, Map.of("GRAPE_LIMITS_MAX_K", "7"));
        assertThat(config.endpoint()).isEqualTo("localhost:9999");
        assertThat(config.dataDirectory()).isEqualTo(directory);
        assertThat(config.limits().maxK()).isEqualTo(7);
    }

    @Test
    void singleNodeHasUsableDefaults() {
        NodeConfig config = NodeConfig.single(directory, NodeConfig.DEFAULT_PORT);
        assertThat(config.endpoint()).isEqualTo("localhost:9410");
        assertThat(config.members()).map(MemberConfig::nodeId).containsExactlyInAnyOrder(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http: {enabled: false, port: 80}",
                "index: {enabled: false, builders: 7}",
                "sync: {interval-ms: 5}",
                "cluster: {groups: 2, initial-groups: 4}"
            })
    void keyOfDisabledFeatureIsRejected(String yaml) {
        assertThatThrownBy(() -> NodeConfigFile.parse(yaml, BASE)).hasMessageContaining("has no effect because");
    }

    @Test
    void readErrorsOmitExceptionNames() throws IOException {
        Path binary = Files.write(directory.resolve("node.yaml"), new byte[] {-1});
        assertThatThrownBy(() -> NodeConfigFile.load(binary)).hasMessageEndingWith("node.yaml: not UTF-8 text");
        assertThatThrownBy(() -> NodeConfigFile.load(directory)).hasMessageNotContaining("Exception");
        assertThatThrownBy(() -> NodeConfigFile.load(binary.resolve("x"))).hasMessageNotContaining("Exception");
    }
}
