package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grape.cli.ExitCode;
import io.grape.cli.GrapeCli;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.platform.JavaCommand;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands against three nodes with TLS and keys, behind the nginx configuration from the documentation. */
class NginxTest {
    private static final Duration WAIT = Duration.ofMinutes(3);
    private static final List<Process> PROCESSES = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static Process nginx;
    private static int nodeHttpPort;
    private static String url;
    private static String plainUrl;
    private static String connection;

    private record Outcome(int exitCode, String output) {}

    @BeforeAll
    static void start() throws IOException {
        List<Integer> ports = FreePorts.find(5);
        nodeHttpPort = ports.get(1);
        url = "https://localhost:" + ports.get(3) + "/grape";
        plainUrl = "http://localhost:" + ports.get(4);
        connection = " -e " + url + " --tls-ca DIR/proxy/ca.pem --api-key-file DIR/admin.key --timeout 60";
        succeed(
                "cluster init DIR --hosts 127.0.0.1,127.0.0.2,127.0.0.3 --extra-names db.example.org --port %d --http-port %d --grpc-port %d"
                        .formatted(ports.get(0), ports.get(1), ports.get(2)));
        succeed("certs DIR/proxy --name proxy");
        for (int node = 1; node <= 3; node++) {
            List<String> command = new ArrayList<>(
                    JavaCommand.of(GrapeCli.class.getName(), List.of("-Xmx512m", "-XX:TieredStopAtLevel=1")));
            command.addAll(List.of("serve", "--config", directory + "/127.0.0." + node + "/grape.yaml"));
            launch("node" + node, command);
        }
        Path configuration = Files.writeString(directory.resolve("nginx.conf"), nginxConfiguration(ports));
        String program = Files.exists(Path.of("/usr/sbin/nginx")) ? "/usr/sbin/nginx" : "nginx";
        nginx = launch(
                "nginx", List.of(program, "-p", directory.toString(), "-e", "stderr", "-c", configuration.toString()));
        await().atMost(WAIT).untilAsserted(() -> grape("status"));
    }

    /** Adds a short idle timeout, and a server without TLS that does not pass upgrades. */
    private static String nginxConfiguration(List<Integer> ports) throws IOException {
        String documented = Files.readString(Path.of("../../docs/how-to/security.md"))
                .replaceFirst("(?s).*```nginx(.*?)```.*", "$1")
                .replaceAll("db(\\d):6333", "127.0.0.$1:" + ports.get(1) + " max_fails=0")
                .replace("443", "127.0.0.1:" + ports.get(3))
                .replace("/etc/nginx/proxy", directory + "/proxy/proxy")
                .replace("/etc/nginx", directory.toString());
        return """
                daemon off;
                pid nginx.pid;
                events {}
                http {
                    access_log off;
                    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
                    proxy_max_temp_file_size 0;
                    proxy_read_timeout 4s;
                    %s
                    server {
                        listen 127.0.0.1:%d;
                        location / { proxy_pass https://grape; proxy_read_timeout 60s; }
                    }
                }
                """.formatted(documented, ports.get(4));
    }

    private static Process launch(String name, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "nginx-test-" + name + ".log").toFile());
        builder.environment().put("GRAPE_WARM_UP_MAX_S", "0");
        PROCESSES.add(builder.start());
        return PROCESSES.getLast();
    }

    @AfterAll
    static void stop() {
        PROCESSES.forEach(Process::destroy);
        PROCESSES.forEach(process -> process.onExit().join());
    }

    @Test
    @Tag("slow")
    void importSurvivesBrokenConnectionsAndTheOtherCommandsSeeEveryPointOnce() throws IOException {
        grape("collection create -c words --dimension 100 --metric cosine");
        CompletableFuture<String> ingest;
        try (GrapeClient observer = GrapeClient.connect(ClientConfig.builder()
                .endpoint(url)
                .tlsCa(directory.resolve("proxy/ca.pem"))
                .credentials(
                        Files.readString(directory.resolve("admin.key")).strip().getBytes(StandardCharsets.UTF_8))
                .requestTimeout(WAIT)
                .build())) {
            ingest = CompletableFuture.supplyAsync(
                    () -> grape("ingest ../../data/glove-20k.gvec -c words --state DIR/state --max-rate 2000"),
                    task -> Thread.ofPlatform().start(task));
            for (int points : List.of(1000, 6000)) {
                await().atMost(WAIT)
                        .until(() -> observer.collection("words").count().points() >= points);
                assertThat(ingest).isNotDone();
                // The master replaces its worker.
                assertThat(nginx.children()
                                .filter(ProcessHandle::destroyForcibly)
                                .count())
                        .isPositive();
            }
        }
        assertThat(ingest.join()).contains("20,000 inserted, 0 replaced");
        assertThat(count("words")).isEqualTo(20_000);

        assertThat(grape("search -c words --id 0 -k 1")).contains("\"the\"");
        assertThat(grape("export -c words DIR/words.jsonl")).contains("20,000");
        assertThat(grape("collection changes -c words --limit 2")).contains("upserted");
        grape("collection create -c few --dimension 1 --metric dot");
        grape("upsert -c few [{\"id\":1,\"vector\":[1]},{\"id\":2,\"vector\":[2]}]");
        grape("migrate " + plainUrl + " -c few --as copy --source-key-file DIR/admin.key --state DIR/state");
        assertThat(count("copy")).isEqualTo(2);
        grape("backup create DIR/backups");
        grape("backup restore DIR/backups -c words --as restored");
        assertThat(count("restored")).isEqualTo(20_000);
        grape("delete -c few 1");
        assertThat(grape("purge -c few")).contains("on nodes [1, 2, 3]");
    }

    @Test
    void operatorCommandsReachEveryNode() {
        assertThat(grape("node list")).contains("node 1\n  group 0", "node 2\n  group 0", "node 3\n  group 0");
        grape("rebalance pause");
        grape("rebalance resume");
        grape("rebalance status");
        assertThat(grape("top --iterations 2 --interval 5")).contains("3 of 3 nodes up", "committed per second");
    }

    @Test
    void mistakesGetOneLineOfAdvice() throws IOException {
        Files.writeString(directory.resolve("wrong.key"), "wrong");
        String key = " --api-key-file DIR/admin.key";
        String ca = " --tls-ca DIR/proxy/ca.pem";
        assertFails(url + key, ExitCode.REJECTED, "certificate is not trusted");
        assertFails(url + key + " --tls-ca DIR/ca.pem", ExitCode.REJECTED, "certificate is not trusted");
        assertFails(url + ca, ExitCode.REJECTED, "--api-key-file");
        assertFails(url + ca + " --api-key-file DIR/wrong.key", ExitCode.REJECTED, "Invalid API key");
        assertFails(url + "/more" + ca + key, ExitCode.CONFIGURATION, "path prefix");
        assertFails(url.replace("https", "http") + key, ExitCode.CONFIGURATION, "try https://");
        assertFails(plainUrl.replace("http", "https") + key, ExitCode.CONFIGURATION, "try http://");
        assertFails("http://127.0.0.1:" + nodeHttpPort + key + " --timeout 3", ExitCode.UNAVAILABLE, "try https://");
        assertFails(plainUrl + key, ExitCode.CONFIGURATION, "Upgrade and Connection");
    }

    private static void assertFails(String arguments, int exitCode, String advice) {
        Outcome outcome = run("status -e " + arguments);
        assertThat(outcome.output()).hasLineCount(1).contains(advice);
        assertThat(outcome.exitCode()).as(outcome.output()).isEqualTo(exitCode);
    }

    private static long count(String collection) {
        return Long.parseLong(grape("collection count -c " + collection).strip());
    }

    private static String grape(String line) {
        return succeed(line + connection);
    }

    private static String succeed(String line) {
        Outcome outcome = run(line);
        assertThat(outcome.exitCode()).as("%s: %s", line, outcome.output()).isZero();
        return outcome.output();
    }

    private static Outcome run(String line) {
        var text = new StringWriter();
        var writer = new PrintWriter(text, true);
        int exitCode = GrapeCli.run(
                writer, writer, line.replace("DIR", directory.toString()).split(" "));
        return new Outcome(exitCode, text.toString());
    }
}
