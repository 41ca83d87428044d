package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grape.transport.FreePorts;
import io.grape.transport.tls.DevelopmentCa;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates the deployment files with the programs that read them. No container runs. */
class DeployValidationTest {
    private static final Path DEPLOY = Path.of("../../deploy");
    private static final Map<String, String> RESOURCES = Map.of(
            "Service",
            "/api/v1/namespaces/default/services",
            "PodDisruptionBudget",
            "/apis/policy/v1/namespaces/default/poddisruptionbudgets",
            "CronJob",
            "/apis/batch/v1/namespaces/default/cronjobs",
            "StatefulSet",
            "/apis/apps/v1/namespaces/default/statefulsets");

    private final List<Process> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    private int apiPort;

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
    void kubernetesAcceptsEveryObject() throws Exception {
        startApiServer();
        List<String> objects = List.of(
                Files.readString(DEPLOY.resolve("kubernetes/grape.yaml")).split("(?m)^---$", -1));
        assertThatThrownBy(() -> create(objects.getLast().replace("livenessProbe", "livenessProb")))
                .hasMessageContaining("unknown field");
        assertThat(create(Files.readString(DEPLOY.resolve("kubernetes/backup.yaml"))))
                .doesNotContainIgnoringCase("warning:");
        for (String object : objects) {
            assertThat(create(object)).doesNotContainIgnoringCase("warning:");
        }
    }

    private void startApiServer() throws IOException {
        List<Integer> ports = FreePorts.find(3);
        apiPort = ports.get(0);
        String etcd = "http://127.0.0.1:" + ports.get(1);
        var tls = DevelopmentCa.issue(directory, "api", List.of("127.0.0.1"));
        start(
                "etcd",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(2));
        start(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + apiPort,
                "--tls-cert-file=" + tls.certificate(),
                "--tls-private-key-file=" + tls.key(),
                "--token-auth-file=" + Files.writeString(directory.resolve("tokens"), "test,test,1\n"),
                "--service-account-issuer=test",
                "--service-account-key-file=" + tls.certificate(),
                "--service-account-signing-key-file=" + tls.key(),
                "--service-cluster-ip-range=10.0.0.0/24");
        awaitServers(() -> {
            request("/readyz");
            request("/api/v1/namespaces/default/services/kubernetes");
        });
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

    private String create(String yaml) throws Exception {
        String kind = yaml.replaceFirst("(?s).*?\nkind: (\\w+).*", "$1");
        assertThat(RESOURCES).containsKey(kind);
        return request(
                RESOURCES.get(kind) + "?fieldValidation=Strict",
                "-HContent-Type: application/yaml",
                "--data-raw",
                yaml);
    }

    /** Returns the headers and the body of a response, and fails unless it reports success. */
    private String request(String path, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "curl", "-isS", "--fail-with-body", "--oauth2-bearer", "test", "--cacert", directory + "/ca.pem"));
        command.addAll(List.of(options));
        command.add("https://127.0.0.1:" + apiPort + path);
        return run(command.toArray(String[]::new));
    }

    private static String run(String... command) throws Exception {
        return Programs.run(Map.of(), command);
    }
}
