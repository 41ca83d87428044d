package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grape.cli.GrapeCli;
import io.grape.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates the deployment files with the programs that read them. No container runs. */
class DeployValidationTest {
    private static final Path DEPLOY = Path.of("../../deploy");

    private final List<Process> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
    }

    @Test
    void composeAcceptsAllServices() throws Exception {
        assertThat(run("docker-compose", "-f", DEPLOY + "/compose.yaml", "--profile=scale", "config"))
                .contains("grape-3:")
                .doesNotContainIgnoringCase("warn");
    }

    @Test
    void prometheusLoadsTheAlertRules() throws Exception {
        String address = "127.0.0.1:" + FreePorts.find(1).getFirst();
        Files.copy(DEPLOY.resolve("prometheus/alerts.yaml"), directory.resolve("alerts.yaml"));
        start(
                "prometheus",
                "--config.file=" + Files.writeString(directory.resolve("config.yaml"), "rule_files: [alerts.yaml]"),
                "--storage.tsdb.path=" + directory.resolve("data"),
                "--web.listen-address=" + address);
        awaitServers(() ->
                assertThat(run("curl", "-fsS", address + "/api/v1/rules")).contains("GrapeNodeDown", "GrapeHealthRed"));
    }

    @Test
    void grafanaIsGivenItsDataSourceAndDashboard() throws Exception {
        JsonNode services = JsonMapper.shared()
                .readTree(run("docker-compose", "-f", DEPLOY + "/compose.yaml", "config", "--format=json"))
                .get("services");
        Map<String, Path> mounts = new HashMap<>();
        for (JsonNode volume : services.at("/grafana/volumes")) {
            mounts.put(
                    volume.get("target").asString(),
                    Path.of(volume.get("source").asString()));
        }
        assertThat(services.has("prometheus")).isTrue();
        assertThat(mounts.get("/etc/grafana/provisioning/datasources").resolve("prometheus.yaml"))
                .content()
                .contains("http://prometheus:9090");
        assertThat(mounts.get("/etc/grafana/provisioning/dashboards").resolve("grape.yaml"))
                .content()
                .contains("path: /etc/grafana/dashboards ");
        assertThat(mounts.get("/etc/grafana/dashboards/grape.json")).isRegularFile();
    }

    @ParameterizedTest
    @ValueSource(strings = {"6333", "443"})
    void unitOfANodeIsHardened(String httpPort) throws Exception {
        PrintWriter out = new PrintWriter(new StringWriter());
        assertThat(GrapeCli.run(
                        out,
                        out,
                        "cluster",
                        "init",
                        directory.toString(),
                        "--hosts=10.0.0.1",
                        "--http-port=" + httpPort))
                .isZero();
        assertHardened(directory.resolve("10.0.0.1/grape.service"));
    }

    @Test
    void unitOfTheBackupIsHardened() throws Exception {
        assertHardened(DEPLOY.resolve("systemd/grape-backup.service"));

        Path plain =
                Files.writeString(directory.resolve("plain.service"), "[Service]\nUser=grape\nExecStart=/bin/true\n");
        assertThatThrownBy(() -> assertHardened(plain)).hasMessageContaining("Overall exposure level");
    }

    /** The threshold is in tenths. The JVM needs writable code, /proc/sys and /dev/shm, and Grape calls mincore(2). */
    private static void assertHardened(Path unit) throws Exception {
        assertThat(run("systemd-analyze", "security", "--offline=true", "--threshold=39", unit.toString()))
                .doesNotContain("Unknown key", "ignoring");
        assertThat(unit)
                .content()
                .contains("\nSystemCallFilter=@system-service mincore\n")
                .doesNotContainPattern(
                        "(?m)^(MemoryDenyWriteExecute|ProcSubset|RemoveIPC|NoExecPaths|PrivateNetwork)=");
    }

    private void awaitServers(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .failFast(
                        "a server exited; see its log in target",
                        () -> !servers.stream().allMatch(Process::isAlive))
                .untilAsserted(check);
    }

    private void start(String... command) throws IOException {
        servers.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(new File("target", command[0] + ".log"))
                .start());
    }

    private static String run(String... command) throws Exception {
        return Programs.run(Map.of(), command);
    }
}
