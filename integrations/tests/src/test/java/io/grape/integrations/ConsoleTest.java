package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grape.cli.GrapeCli;
import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.Role;
import io.grape.model.json.Trees;
import io.grape.platform.JavaCommand;
import io.grape.server.security.ApiKey;
import io.grape.server.security.KeyFile;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Prepares a cluster for {@code console.test.js}, which operates the console in headless Chromium. */
class ConsoleTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final AtomicInteger UNANSWERED_CALLS = new AtomicInteger();

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void consoleOperatesASecuredCluster(@TempDir Path directory) throws Exception {
        ApiKey.Generated admin = ApiKey.generate("admin", Role.ADMIN, new SecureRandom());
        ApiKey.Generated writer = ApiKey.generate("writer", Role.WRITE, new SecureRandom());
        ApiKey.Generated reader = ApiKey.generate("reader", Role.READ, new SecureRandom());
        ApiKey.Generated scoped = ApiKey.generate("scoped", Role.READ, List.of("strict"), new SecureRandom());
        Path keys = directory.resolve("keys");
        KeyFile.write(keys, List.of(admin.key(), writer.key(), reader.key(), scoped.key()), null);
        HttpServer model = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        model.createContext("/embeddings", ConsoleTest::countVowels);
        model.start();
        String models =
                "[{name: vowels, url: 'http://127.0.0.1:" + model.getAddress().getPort() + "', timeout-s: 2}]";
        List<String> program =
                new ArrayList<>(List.of("env", "GRAPE_SECURITY_KEYS_FILE=" + keys, "GRAPE_EMBEDDING_MODELS=" + models));
        String home = "-Dgrape.home=" + Path.of("../..").toAbsolutePath();
        program.addAll(JavaCommand.of(GrapeCli.class.getName(), List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", home)));

        try (LocalCluster cluster =
                LocalCluster.create(new ClusterSpec(3, directory.resolve("nodes"), program, "force"), false)) {
            cluster.setClusterKey("groups", "per-node");
            cluster.startAll();
            cluster.awaitGateways(TIMEOUT);
            unbalance(cluster, admin.token());
            Map<String, String> environment = Map.of(
                    "GRAPE_URL",
                    cluster.httpUrl(1),
                    "GRAPE_ADMIN_KEY",
                    admin.token(),
                    "GRAPE_WRITE_KEY",
                    writer.token(),
                    "GRAPE_READ_KEY",
                    reader.token(),
                    "GRAPE_SCOPED_KEY",
                    scoped.token(),
                    "GRAPE_PIDS",
                    cluster.pid(1) + "," + cluster.pid(2) + "," + cluster.pid(3));

            assertThat(Programs.node(environment, "src/test/javascript/console.test.js"))
                    .containsPattern("pass [1-9]");
            assertThat(UNANSWERED_CALLS).hasValue(1);
        } finally {
            model.stop(0);
        }
    }

    /** An embedding model whose two dimensions count the letters a and o. It never answers the text "hang". */
    private static void countVowels(HttpExchange exchange) throws IOException {
        JsonNode texts =
                Trees.fromJson(exchange.getRequestBody().readAllBytes()).path("input");
        if (texts.path(0).asString().equals("hang")) {
            UNANSWERED_CALLS.incrementAndGet();
            return;
        }
        byte[] body = texts.valueStream()
                .map(text -> "{\"embedding\": [%d, %d]}"
                        .formatted(
                                text.asString().replaceAll("[^a]", "").length(),
                                text.asString().replaceAll("[^o]", "").length()))
                .collect(Collectors.joining(",", "{\"data\": [", "]}"))
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static void unbalance(LocalCluster cluster, String key) {
        try (GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                .endpoints(cluster.endpoints())
                .credentials(key.getBytes(StandardCharsets.US_ASCII))
                .connectTimeout(TIMEOUT)
                .build())) {
            Await.until(
                    "a healthy cluster", TIMEOUT, () -> client.admin().status().health() == ClusterHealth.GREEN);
            IntStream.iterate(0, shard -> shard + 1)
                    .filter(shard -> client.shards().table().groupOf(shard) == 1)
                    .limit(4)
                    .forEach(shard -> client.shards().move(shard, 2));
        }
    }
}
