package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.security.KeyFile;
import io.grape.transport.FreePorts;
import io.grape.transport.tls.TlsContext;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the files of {@code grape cluster init}, and follows the installation guide with them. */
class ClusterInitTest {
    private static final List<String> HOSTS = List.of("db1", "db2", "db3");

    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void secretsArePrivateAndNodesGetOnlyTheirOwn() throws IOException {
        assertThat(init("--hosts 10.0.0.1,10.0.0.2")).isZero();

        List<String> secrets = new ArrayList<>();
        for (String name : List.of("ca.key", "admin.key", "10.0.0.2/node.key")) {
            secrets.add(Files.readString(directory.resolve(name)).strip());
        }
        Path node = directory.resolve("10.0.0.1");
        assertThat(node.toFile().list())
                .containsExactlyInAnyOrder("grape.yaml", "grape.service", "ca.pem", "node.pem", "node.key", "keys.yaml")
                .allSatisfy(name -> assertThat(node.resolve(name)).content().doesNotContain(secrets));
        assertThat(output.toString()).doesNotContain(secrets);
        for (String name : List.of("ca.key", "admin.key", "keys.yaml", "10.0.0.1/node.key", "10.0.0.1/keys.yaml")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
                    .isEqualTo("rw-------");
        }

        assertThat(init("--hosts 10.0.0.3")).isEqualTo(ExitCode.USAGE);
        assertThat(directory.resolve("ca.key")).hasContent(secrets.getFirst());
    }

    @Test
    void nodesGetTheSigningSecretOnRequest() throws IOException {
        assertThat(init("--hosts 10.0.0.1,10.0.0.2 --jwt")).isZero();

        String secret = Files.readString(directory.resolve("jwt.secret"));
        assertThat(List.of("keys.yaml", "10.0.0.1/keys.yaml", "10.0.0.2/keys.yaml"))
                .allMatch(name ->
                        KeyFile.readSecret(directory.resolve(name)).reveal().equals(secret));
        assertThat(output.toString()).doesNotContain(secret);
    }

    @ParameterizedTest
    @CsvSource({
        "DB1.example.org, db1.example.org, 0.0.0.0:9410, 0.0.0.0",
        "ca, ca, 0.0.0.0:9410, 0.0.0.0",
        "localhost, localhost, localhost:9410, localhost",
        "10.0.0.2, 10.0.0.2, 10.0.0.2:9410, 10.0.0.2",
        "[fd00::2], fd00:0:0:0:0:0:0:2, [fd00:0:0:0:0:0:0:2]:9410, fd00:0:0:0:0:0:0:2"
    })
    void nodeListensWhereItsHostIsReached(String host, String name, String udp, String http) {
        assertThat(init("--hosts " + host)).as("%s", output).isZero();

        NodeConfig config = NodeConfigFile.load(directory.resolve(name, "grape.yaml"), Map.of());
        assertThat(config.bindEndpoint()).isEqualTo(udp);
        assertThat(config.operation().http().host()).isEqualTo(http);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1 --data /srv/vectors, /srv/vectors",
        "10.0.0.1 --data points, /etc/grape/points",
        "'127.0.0.1,127.0.0.2', /etc/grape/data"
    })
    void serviceCanWriteItsDataDirectory(String arguments, String data) {
        assertThat(init("--hosts " + arguments)).as("%s", output).isZero();

        assertThat(output.toString()).contains("\n  install -d -o grape -m 700 " + data + "\n  systemctl");
        assertThat(directory.resolve(arguments.split("[ ,]", -1)[0], "grape.service"))
                .content()
                .contains("\nReadWritePaths=" + data + "\n", "\nRequiresMountsFor=" + data + "\n")
                .doesNotContain("AmbientCapabilities");
    }

    @Test
    void nodesOfOneMachineGetCommandsThatNeedNoService() {
        assertThat(init("--hosts 127.0.0.1,127.0.0.2")).isZero();

        Path config = directory.resolve("127.0.0.2", "grape.yaml");
        assertThat(config).exists();
        assertThat(output.toString()).contains("grape serve --config " + config);
    }

    @Test
    void everyCertificateHasTheExtraNames() {
        assertThat(init("--hosts 10.0.0.1,10.0.0.2 --extra-names lb.example.org,10.0.0.9"))
                .isZero();

        for (String host : List.of("10.0.0.1", "10.0.0.2")) {
            var security = NodeConfigFile.load(directory.resolve(host, "grape.yaml"), Map.of())
                    .operation()
                    .security();
            assertThat(List.of(host, "lb.example.org", "10.0.0.9"))
                    .allSatisfy(name -> TlsContext.load(security.tlsFor(name + ":1"), () -> 0));
        }
    }

    @Test
    void serviceMayBindAPrivilegedPort() {
        assertThat(init("--hosts 10.0.0.1 --http-port 443")).isZero();

        assertThat(output.toString()).doesNotContain("install -d");
        assertThat(directory.resolve("10.0.0.1", "grape.service"))
                .content()
                .contains("\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n\n[Install]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,A",
                "localhost,10.0.0.2",
                "10.0.0.1,fd00::2",
                "a,,b",
                ",",
                "../a",
                "a:9410",
                "*.a",
                "a_b",
                "0.0.0.0",
                "10.1",
                "10.0.0.256",
                "::1,[::1]",
                "ca.key",
                "a --port 0",
                "a --extra-names lb:443",
                "a --data=",
                "a --data /",
                "a --data .",
                "a --data /srv/%h",
                "127.0.0.1,127.0.0.2 --data /srv/grape",
                "a --http-port 6334"
            })
    void invalidArgumentsLeaveNoFiles(String arguments) {
        assertThat(init("--hosts " + arguments)).isIn(ExitCode.USAGE, ExitCode.FAULT, ExitCode.CONFIGURATION);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("extended")
    void existingNodeKeepsItsDataAndThenNeedsTheKey(@TempDir Path laptop) throws IOException {
        Path data = laptop.resolve("my data");
        List<Integer> ports = FreePorts.find(4);
        var writer = new PrintWriter(output, true);
        Map<String, String> settings = Map.of("GRAPE_JOURNAL_SEGMENT_MIB", "16");
        try (var _ = ServedNode.launch(
                NodeConfigFile.single(data, ports.getFirst(), settings), BootstrapPolicy.ALL_MEMBERS)) {
            String create = "collection create -c kept --dimension 2 --metric dot -e localhost:" + ports.getFirst();
            assertThat(GrapeCli.run(writer, writer, create.split(" ")))
                    .as("%s", output)
                    .isZero();
        }
        String init = "cluster,init,%s,--hosts,127.0.0.1,--existing,%s,--port,%s,--http-port,%s,--grpc-port,%s"
                .formatted(directory, data, ports.get(1), ports.get(2), ports.get(3));
        assertThat(GrapeCli.run(writer, writer, init.split(",")))
                .as("%s", output)
                .isZero();

        NodeConfig secured = NodeConfigFile.load(directory.resolve("127.0.0.1", "grape.yaml"), settings);
        try (var _ = ServedNode.launch(secured, BootstrapPolicy.ALL_MEMBERS)) {
            String count = "collection count -c kept -e 127.0.0.1:" + ports.get(1) + " --tls-ca "
                    + directory.resolve("ca.pem");
            assertThat(GrapeCli.run(writer, writer, count.split(" "))).isEqualTo(ExitCode.REJECTED);
            count += " --api-key-file " + directory.resolve("admin.key");
            assertThat(GrapeCli.run(writer, writer, count.split(" ")))
                    .as("%s", output)
                    .isZero();
        }
    }

    /** Each host has its own loopback address and directory, and a hosts file replaces DNS. */
    @Test
    @Tag("slow")
    void guideEndsWithAVerifiedHttpsRequestToEachNode() throws IOException {
        Files.write(
                directory.resolve("hosts"),
                Stream.concat(Stream.of("127.0.0.1 localhost"), HOSTS.stream().map(host -> address(host) + " " + host))
                        .toList());
        try (var guide = new Runbook("install.md", "## Set up a cluster");
                var keys = new Runbook("security.md", "## Authenticate clients");
                var shell = new Shell(directory)) {
            String instructions = run(guide.next());
            run(guide.next().replace("scp", "cp").replace("root@$host:/etc/grape", "$host"));
            for (String program : List.of("useradd", "install", "chown", "systemctl")) {
                assertThat(guide.next()).startsWith(program).isSubstringOf(instructions);
            }
            for (String host : HOSTS) {
                startService(shell, host);
            }
            for (String host : HOSTS) {
                shell.await(host, () -> succeeds("curl --cacert cluster/ca.pem https://db1:6333/readyz", host));
            }
            assertThat(run(guide.next())).contains(HOSTS);

            String request = guide.next();
            String readKey = run(keys.next()).lines().toList().getLast();
            String withReadKey = request.replace("$(cat cluster/admin.key)", readKey);
            assertThat(curl(withReadKey, "db1")).endsWith("401");
            HOSTS.forEach(host -> run("cp -p cluster/keys.yaml " + host));
            for (String host : HOSTS) {
                shell.await("the new key", () -> succeeds(withReadKey, host));
                assertThat(succeeds(request.replace("--cacert cluster/ca.pem", ""), host))
                        .isFalse();
                assertThat(curl(request, host)).contains("\"collections\"").endsWith("200");
            }
        }
    }

    private void startService(Shell shell, String host) throws IOException {
        Path files = directory.resolve(host);
        Properties unit = new Properties();
        unit.load(new StringReader(Files.readString(files.resolve("grape.service"))));
        String command = unit.getProperty("ExecStart")
                .replace("/etc/grape", files.toString())
                .replace("/opt/grape/bin/grape", grape());
        shell.start(HOSTS.indexOf(host), "exec " + command, Map.of("GRAPE_DATA_DIRECTORY", files + "-data"));
    }

    private boolean succeeds(String command, String host) {
        return curl(command, host).endsWith("200");
    }

    /** Returns the body, followed by the status. */
    private String curl(String command, String host) {
        return run(command.replace("db1:", host + ":")
                + " -s -m 60 --retry 1 --retry-connrefused --noproxy '*' -w '%{http_code}' --connect-to ::"
                + address(host) + ": || [ $? != 127 ]");
    }

    private String run(String command) {
        return Shell.run("cd " + directory + " && " + command.replace("grape ", grape() + " "));
    }

    private String grape() {
        return Shell.grape("-Djdk.net.hosts.file=" + directory.resolve("hosts"));
    }

    private static String address(String host) {
        return "127.0.95." + (HOSTS.indexOf(host) + 1);
    }

    private int init(String options) {
        var writer = new PrintWriter(output, true);
        return GrapeCli.run(writer, writer, ("cluster init " + directory + " " + options).split(" ", -1));
    }
}
