package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grape.cli.GrapeCli;
import io.grape.platform.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.agrona.IoUtil;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Runs the chart's pods as processes, each on its own loopback address, with a hosts file in place of DNS. A pod gets only
 * the secrets that it mounts.
 */
@Tag("slow")
class HelmPodsTest {
    private static final int PODS = 4;
    private static final String ADMIN = "-H \"api-key: $(cat admin.key)\"";
    private static final String CREATE = " -X PUT --json '{\"vectors\":{\"size\":2,\"distance\":\"Dot\"}}'";
    private static final Pattern LOCAL = Pattern.compile("/etc/grape|/var/lib/grape|/tmp/zone|/opt/grape/bin/grape");

    private final Map<Integer, Process> pods = new HashMap<>();

    @TempDir
    private Path directory;

    private Path secrets;
    private String name;
    private String namespace;

    @AfterEach
    void stopPods() {
        pods.values().forEach(Process::destroy);
        pods.values().forEach(pod -> pod.onExit().join());
    }

    @Test
    void fourthPodJoinsJobBacksUpAndFirstPodRejoinsAfterLosingItsVolume() throws Exception {
        prepare("search-grape", "team-a");
        try (var aws = new FakeAws()) {
            Manifests chart = Manifests.render(
                    "search",
                    "--namespace team-a --set replicas=4,storage.size=3G,zoneSource=node,backup.enabled=true,"
                            + "backup.location=s3://bucket/grape,backup.region=eu-west-1,backup.roleArn=" + FakeAws.ROLE
                            + ",backup.endpoint=" + aws.url());
            createSecrets();
            startAll(chart.nodePod());
            assertZones();

            assertThat(status(3, "/collections/films", "")).isEqualTo("401");
            assertThat(status(3, "/collections/films", ADMIN + CREATE)).isEqualTo("200");
            assertThat(status(3, "/metrics", "--oauth2-bearer $(cat metrics.key)"))
                    .isEqualTo("200");
            assertThat(status(3, "/collections", "--oauth2-bearer $(cat metrics.key)"))
                    .isEqualTo("403");
            for (String suffix : List.of("", ".team-a", ".team-a.svc", ".team-a.svc.cluster.local")) {
                assertThat(request(3, name + "-api" + suffix, "/collections", ADMIN))
                        .isEqualTo("200");
            }
            assertThat(request(3, name + "-api.team-b.svc", "/collections", ADMIN))
                    .isEqualTo("000");
            assertThat(command("admin.key", "node list")).contains("node 3");
            assertThat(status(3, "/collections", "-H \"api-key: $(cat join.key)\""))
                    .isEqualTo("403");
            assertThatThrownBy(() -> command("join.key", "collection count -c films"))
                    .hasMessageContaining("FORBIDDEN");

            backUp(chart.backupPod(), FakeAws.WEB_IDENTITY);
            assertThat(command("admin.key", "status")).containsPattern("Last backup: 2");
            assertThatThrownBy(() -> backUp(chart.backupPod(), "forged")).hasMessageContaining("AWS_ROLE_ARN");

            pods.remove(0).destroyForcibly().waitFor();
            IoUtil.delete(directory.resolve("0/volume").toFile(), false);
            start(0, chart.nodePod());
            awaitProbes(0, chart.nodePod());
            assertThat(status(0, "/collections/films", ADMIN)).isEqualTo("200");
        }
    }

    @Test
    @Tag("slow")
    void podsRunWithTheSecretsOfTheGuide() throws Exception {
        prepare("grape", "default");
        String guide = Files.readString(Path.of("../../docs/how-to/install.md"));
        String commands = guide.replaceFirst("(?s).*### Create the secrets.*?```sh\n(.*?)```.*", "$1");
        shell("cd " + directory + "\n" + commands.replace("grape ", grape() + " "));
        startAll(Manifests.render("grape", "--namespace default --set existingSecret=grape,replicas=4,zoneSource=pod")
                .nodePod());
        assertThat(status(3, "/collections/films", ADMIN + CREATE)).isEqualTo("200");
        assertThat(request(3, "grape-api.default.svc", "/collections/films", ADMIN))
                .isEqualTo("200");
        assertZones();
    }

    private void createSecrets() throws Exception {
        Files.createDirectory(secrets);
        try (var kubernetes = new ControlPlane(Files.createDirectory(directory.resolve("kubernetes")))) {
            kubernetes.start();
            kubernetes.helm("install search " + Manifests.CHART + " --create-namespace --namespace " + namespace);
            kubernetes.runSecretsJob(namespace);
            for (String suffix : List.of("-secrets", "-admin")) {
                JsonNode secret = kubernetes.get("/api/v1/namespaces/" + namespace + "/secrets/" + name + suffix);
                for (Map.Entry<String, JsonNode> entry : secret.get("data").properties()) {
                    Files.writeString(secrets.resolve(entry.getKey()), Manifests.decode(entry.getValue()));
                }
            }
        }
    }

    private void prepare(String statefulSet, String itsNamespace) throws IOException {
        name = statefulSet;
        namespace = itsNamespace;
        secrets = directory.resolve("secrets");
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (int pod = 0; pod < PODS; pod++) {
            hosts.add(address(pod) + " " + host(pod));
        }
        Files.write(directory.resolve("hosts"), hosts);
        List<String> options =
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-Djdk.net.hosts.file=" + directory.resolve("hosts"));
        String launcher = JavaCommand.of(GrapeCli.class.getName(), options).stream()
                .collect(Collectors.joining("' '", "#!/bin/sh\nexec '", "' \"$@\"\n"));
        assertThat(Files.writeString(Path.of(grape()), launcher).toFile().setExecutable(true))
                .isTrue();
    }

    private void startAll(JsonNode spec) throws IOException {
        for (int pod = 0; pod < PODS; pod++) {
            start(pod, spec);
        }
        for (int pod = 0; pod < PODS; pod++) {
            awaitProbes(pod, spec);
        }
    }

    private void start(int pod, JsonNode spec) throws IOException {
        Path root = directory.resolve(Integer.toString(pod));
        mountSecrets(root, spec);
        Files.writeString(root.resolve("zone"), "zone-" + pod + "\n");
        ProcessBuilder builder = new ProcessBuilder(commandOf(root, spec));
        builder.environment().putAll(environmentOf(root, pod, spec));
        // The nodes share one machine.
        builder.environment()
                .putAll(Map.of(
                        "GRAPE_WARM_UP_MAX_S", "0",
                        "GRAPE_RAFT_ELECTION_TIMEOUT_MS", "2000",
                        "GRAPE_JOURNAL_SEGMENT_MIB", "16"));
        builder.redirectErrorStream(true)
                .redirectOutput(Path.of("target", name + "-" + pod + ".log").toFile());
        pods.put(pod, builder.start());
    }

    private void backUp(JsonNode spec, String webIdentity) throws Exception {
        Path root = directory.resolve("job");
        mountSecrets(root, spec);
        Files.writeString(
                root.resolve("secrets")
                        .resolve(spec.findValue("serviceAccountToken")
                                .get("path")
                                .asString()),
                webIdentity);
        Map<String, String> environment = environmentOf(root, 0, spec);
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        Programs.run(environment, commandOf(root, spec));
    }

    private void mountSecrets(Path root, JsonNode spec) throws IOException {
        Path mount = root.resolve("secrets");
        IoUtil.delete(mount.toFile(), false);
        Files.createDirectories(mount);
        for (JsonNode source : spec.get("volumes").findValues("secret")) {
            List<String> keys = source.has("items")
                    ? source.findValuesAsString("key")
                    : List.of(secrets.toFile().list());
            for (String key : keys) {
                if (Files.exists(secrets.resolve(key)) || !source.has("optional")) {
                    Files.copy(secrets.resolve(key), mount.resolve(key));
                }
            }
        }
    }

    private String[] commandOf(Path root, JsonNode spec) {
        JsonNode container = spec.at("/containers/0");
        String script = localize(root, container.at("/args/0").asString())
                .replace(
                        " serve",
                        " serve --parent-pid " + ProcessHandle.current().pid());
        return new String[] {
            container.at("/command/0").asString(), container.at("/command/1").asString(), script
        };
    }

    private Map<String, String> environmentOf(Path root, int pod, JsonNode spec) {
        Map<String, String> fields = Map.of(
                "metadata.name", name + "-" + pod,
                "metadata.namespace", namespace,
                "metadata.labels['topology.kubernetes.io/zone']", "zone-" + pod);
        Map<String, String> environment = new HashMap<>(Map.of("HOSTNAME", name + "-" + pod));
        for (JsonNode variable : spec.at("/containers/0/env")) {
            String value = variable.has("value")
                    ? localize(root, variable.get("value").asString()).replace("0.0.0.0", address(pod))
                    : fields.get(variable.at("/valueFrom/fieldRef/fieldPath").asString());
            environment.put(variable.get("name").asString(), value);
        }
        return environment;
    }

    private String localize(Path root, String text) {
        return LOCAL.matcher(text).replaceAll(path -> switch (path.group()) {
            case "/etc/grape" -> root + "/secrets";
            case "/var/lib/grape" -> root + "/volume";
            case "/tmp/zone" -> root + "/zone";
            default -> grape();
        });
    }

    private void awaitProbes(int pod, JsonNode spec) {
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            JsonNode get = spec.at("/containers/0/" + probe + "/httpGet");
            assertThat(get.get("scheme").asString()).isEqualTo("HTTPS");
            awaitPods(() -> assertThat(status(pod, get.get("path").asString(), ""))
                    .as("%s of pod %s", probe, pod)
                    .isEqualTo("200"));
        }
    }

    /** No report shows a node's zone. */
    private void assertZones() {
        pods.forEach((pod, process) -> assertThat(Path.of("/proc/" + process.pid() + "/cmdline"))
                .content()
                .contains("--zone=zone-" + pod));
    }

    private void awaitPods(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(200))
                .failFast(
                        "a pod exited; see its log in target",
                        () -> !pods.values().stream().allMatch(Process::isAlive))
                .untilAsserted(check);
    }

    private String command(String key, String arguments) throws Exception {
        return shell("cd %s; %s %s -e %s:9410 --tls-ca ca.pem --api-key-file %s"
                .formatted(secrets, grape(), arguments, host(0), key));
    }

    private String status(int pod, String path, String options) throws Exception {
        return request(pod, host(pod), path, options);
    }

    /** Returns the HTTP status, or 000 if the connection fails or the certificate does not name the host. */
    private String request(int pod, String host, String path, String options) throws Exception {
        return shell("cd " + secrets + "; curl -s -m 60 --cacert ca.pem -o ../body -w '%{http_code}' " + options
                + " --connect-to ::" + address(pod) + ": https://" + host + ":6333" + path + " || [ $? != 127 ]");
    }

    private static String shell(String script) throws Exception {
        return Programs.run(Map.of(), "sh", "-ec", script);
    }

    private String grape() {
        return directory.resolve("grape").toString();
    }

    private String host(int pod) {
        return name + "-" + pod + "." + name + "." + namespace + ".svc";
    }

    private static String address(int pod) {
        return "127.0.94." + (pod + 1);
    }
}
