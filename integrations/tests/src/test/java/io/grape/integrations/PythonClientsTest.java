package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the suites in {@code src/test/python} against one node and against three. */
class PythonClientsTest {
    private static final Path PYTHON = Path.of("../target/venv/bin/python");

    @ParameterizedTest
    @CsvSource({
        "members, 1",
        "client, 1",
        "client, 3",
        "langchain, 1",
        "llama_index, 1",
        "haystack, 1",
        "differential, 3"
    })
    void suitePasses(String suite, int nodes) throws Exception {
        ProcessCluster cluster = ProcessCluster.shared(nodes);
        Map<String, String> environment = Map.of(
                "GRAPE_URLS", cluster.httpUrl(1) + "," + cluster.httpUrl(nodes),
                "GRAPE_GRPC_PORTS", cluster.grpcPort(1) + "," + cluster.grpcPort(nodes),
                "HAYSTACK_TELEMETRY_ENABLED", "false");

        assertThat(python(environment, "-m", "pytest", "-q", "--tb=short", "src/test/python/test_" + suite + ".py"))
                .containsPattern("[1-9]\\d* passed");
    }

    @ParameterizedTest
    @CsvSource({"langchain, 3", "llama_index, 3", "haystack, 3", "differential, 1"})
    @Tag("slow")
    void suitePassesOnTheOtherClusterSize(String suite, int nodes) throws Exception {
        suitePasses(suite, nodes);
    }

    @ParameterizedTest
    @CsvSource({"tutorial.md, 1.0 castle", "how-to/ingest.md, glove 2 2"})
    void exampleOfAGuideRuns(String guide, String expected) throws Exception {
        ProcessCluster cluster = ProcessCluster.shared(1);
        String text = Files.readString(Path.of("../../docs", guide))
                .replaceAll("http://localhost:[67]333", cluster.httpUrl(1));
        cluster.send(1, "PUT", "/collections/glove", "{\"vectors\": {\"size\": 1, \"distance\": \"Dot\"}}");
        try {
            cluster.send(1, "PUT", "/collections/glove/points", """
                    {"points": [{"id": 640, "vector": [1]}, {"id": 1, "vector": [1], "payload": {"text": "castle"}}]}""");

            assertThat(python(Map.of(), "-c", blockAt(text, "from qdrant_client")))
                    .contains(expected);
        } finally {
            cluster.send(1, "DELETE", "/collections/glove", "");
        }
    }

    private static String blockAt(String readme, String firstLine) {
        int start = readme.indexOf("\n" + firstLine);
        return readme.substring(start, readme.indexOf("```", start));
    }

    private static String python(Map<String, String> environment, String... arguments) throws Exception {
        assertThat(PYTHON).as("integrations/run creates the environment").exists();
        return Programs.run(
                environment,
                Stream.concat(Stream.of(PYTHON.toString(), "-B"), Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
