package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grape.cli.GrapeCli;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.ingest.Import;
import io.grape.ingest.ImportFiles;
import io.grape.ingest.IngestResult;
import io.grape.ingest.format.ReadOptions;
import io.grape.mapping.MappingOptions;
import io.grape.model.PointId;
import io.grape.model.query.QueryRequest;
import io.grape.platform.JavaCommand;
import io.grape.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports texts through llama.cpp's server, which answers one that exceeds its batch of 512 tokens with status 500. */
class LlamaCppTest {
    @TempDir
    private Path directory;

    private static String text(int row) {
        return row == 41 ? "vine ".repeat(200) : "note " + (char) ('a' + row % 10) + (char) ('k' + row / 10);
    }

    @Test
    void importRejectsOnlyTheTextThatIsTooLong() throws Exception {
        String model = directory.resolve("tiny.gguf").toString();
        Programs.run(Map.of(), "../target/venv/bin/python", "src/test/python/tiny_model.py", model);
        String port = FreePorts.find(1).iterator().next().toString();
        Process server = new ProcessBuilder(
                        "llama-server", "--embeddings", "--model", model, "--host", "127.0.0.1", "--port", port)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target/llama-server.log").toFile())
                .start();
        String url = "http://127.0.0.1:" + port;
        List<String> program =
                new ArrayList<>(List.of("env", "GRAPE_EMBEDDING_MODELS=[{name: tiny, url: '" + url + "/v1'}]"));
        program.addAll(JavaCommand.of(GrapeCli.class.getName(), List.of("-Xmx256m", "-XX:TieredStopAtLevel=1")));
        try (LocalCluster cluster =
                LocalCluster.create(new ClusterSpec(1, directory.resolve("nodes"), program, "force"), false)) {
            cluster.startAll();
            cluster.awaitGateways(Duration.ofMinutes(3));
            await("llama.cpp; see target/llama-server.log")
                    .atMost(Duration.ofMinutes(2))
                    .failFast(() -> !server.isAlive())
                    .untilAsserted(() -> Programs.run(Map.of(), "curl", "-fsS", url + "/health"));
            ClientConfig config = ClientConfig.of(cluster.httpUrl(1));

            IngestResult result = importNotes(config);

            assertThat(result.points()).isEqualTo(149);
            assertThat(Files.readAllLines(result.rejectsFile()))
                    .singleElement()
                    .asString()
                    .contains("status 500", "vine vine");
            try (GrapeClient client = GrapeClient.connect(config)) {
                CollectionClient notes = client.collection("notes");
                for (int row : new int[] {0, 40, 42, 149}) {
                    float[] query = notes.embedder().query("", text(row));
                    assertThat(notes.query(QueryRequest.nearest(query).limit(1))
                                    .iterator()
                                    .next()
                                    .id())
                            .isEqualTo(PointId.of(row));
                }
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private IngestResult importNotes(ClientConfig config) throws Exception {
        Path file = Files.write(
                directory.resolve("notes.jsonl"),
                IntStream.range(0, 150)
                        .mapToObj(row -> "{\"id\":%d,\"text\":\"%s\"}".formatted(row, text(row)))
                        .toList());
        var columns = new MappingOptions(null, false, List.of(), null, List.of(), null, "text");
        try (ImportFiles files = ImportFiles.open(List.of(file), new ReadOptions(null, columns, null, null, null))) {
            return Import.into("notes").create(true).embed("", "tiny").run(config, files);
        }
    }
}
