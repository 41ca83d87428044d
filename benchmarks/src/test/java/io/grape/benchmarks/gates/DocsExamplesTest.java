package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.GrapeCli;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every {@link DocsExample} of the README and the docs against a real node, and compares its output with the page.
 * The JDK's HTTP client sends the {@code curl} requests.
 */
@Tag("extended")
class DocsExamplesTest {
    private static final String SAMPLE_DATA = "data/glove-20k.gvec";
    private static final String HTTP_ADDRESS = "localhost:6333";
    private static final int DIMENSION = 8;
    private static final int ROWS = 200;

    @TempDir
    private Path directory;

    private static List<Path> pages() {
        Path root = Repository.find().root();
        List<Path> pages = new ArrayList<>(List.of(root.resolve("README.md")));
        pages.addAll(Repository.files(root.resolve("docs"), ".md"));
        return pages;
    }

    /** Returns a file in NPY format 1.0: magic, version, header length, header and rows. */
    private static byte[] npy() {
        String header = "{'descr': '<f4', 'fortran_order': False, 'shape': (" + ROWS + ", " + DIMENSION + "), }";
        ByteBuffer file =
                ByteBuffer.allocate(128 + ROWS * DIMENSION * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.put((byte) 0x93)
                .put("NUMPY".getBytes(StandardCharsets.US_ASCII))
                .put((byte) 1)
                .put((byte) 0);
        file.putShort((short) (128 - 10)).put(header.getBytes(StandardCharsets.US_ASCII));
        while (file.position() < 127) {
            file.put((byte) ' ');
        }
        file.put((byte) '\n');
        Random random = new Random(7);
        for (int i = 0; i < ROWS * DIMENSION; i++) {
            file.putFloat((float) random.nextGaussian());
        }
        return file.array();
    }

    private void createSampleCollection(String endpoint) {
        try (GrapeClient client = GrapeClient.connect(ClientConfig.builder()
                .endpoint(endpoint)
                .connectTimeout(Duration.ofSeconds(60))
                .build())) {
            CollectionInfo films =
                    client.createCollection("films", 3, Metric.COSINE).info();
            client.collection(films)
                    .upsert(Point.of(1, new float[] {1, 0, 0}, Map.of("year", 1979)), Point.of(2, new float[] {0, 1, 0
                    }));
        }
    }

    /** Redirects file arguments to the temporary directory, so that examples do not write to the checkout. */
    private String resolveFile(String argument) {
        return argument.matches(".*\\.(npy|gvec|ingest|parquet)")
                ? directory.resolve(argument).toString()
                : argument;
    }

    private String runGrape(List<String> words, String endpoint) {
        List<String> arguments = new ArrayList<>(words);
        assertThat(arguments.removeFirst()).as("%s", words).isIn("grape", "./grape");
        arguments.replaceAll(this::resolveFile);
        int optionIndex = Math.max(arguments.indexOf("--endpoints"), arguments.indexOf("-e"));
        if (optionIndex >= 0) {
            arguments.set(optionIndex + 1, endpoint);
        } else {
            arguments.addAll(List.of("--endpoints", endpoint));
        }
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = GrapeCli.run(writer, writer, arguments.toArray(String[]::new));
        assertThat(exitCode).as("%s%n%s", words, output).isZero();
        assertThat(output.toString()).as("%s", words).doesNotContainPattern("^(0 hits|(Updated|Deleted) 0 )");
        return output.toString().replace(directory + "/", "");
    }

    /** Sends the request of {@code curl [-X METHOD] URL [-d BODY]}, and returns the body of the response. */
    private static String runCurl(List<String> words, HttpClient http, String baseUrl)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder();
        String method = words.contains("-d") ? "POST" : "GET";
        String body = "";
        for (Iterator<String> arguments = words.listIterator(1); arguments.hasNext(); ) {
            String argument = arguments.next();
            switch (argument) {
                case "-X" -> method = arguments.next();
                case "-d" -> {
                    body = arguments.next();
                    request.header("Content-Type", "application/x-www-form-urlencoded");
                }
                default -> {
                    assertThat(argument).as("%s", words).startsWith(HTTP_ADDRESS);
                    request.uri(URI.create(argument.replace(HTTP_ADDRESS, baseUrl)));
                }
            }
        }
        request.method(method, HttpRequest.BodyPublishers.ofString(body)).version(HttpClient.Version.HTTP_1_1);
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s%n%s", words, response.body()).isEqualTo(200);
        return response.body();
    }

    @Test
    void shownOutputMustMatchExceptForVariableNumbers() {
        DocsExample example = DocsExample.parse("""
                ```sh
                grape search
                ```

                ```text
                2 hits in 1.5 ms
                0.987654  Dune ...
                ```
                """).getFirst();

        assertThat(example.agreesWith("2 hits in 20 ms 0.987655 Dune 0.5 Emma")).isTrue();
        assertThat(example.agreesWith("3 hits in 1.5 ms 0.987654 Dune")).isFalse();
        assertThat(example.agreesWith("2 hits in 1.5 ms 0.986654 Dune")).isFalse();
        assertThat(example.agreesWith("2 hits in 1.5 ms 0.987654 Emma")).isFalse();
    }

    @Test
    void documentedCommandsSucceedWithTheShownOutput() throws IOException, InterruptedException {
        Files.write(directory.resolve("words.npy"), npy());
        Files.createDirectory(directory.resolve("data"));
        Files.copy(Repository.find().root().resolve(SAMPLE_DATA), directory.resolve(SAMPLE_DATA));
        ClusterSpec spec = new ClusterSpec(
                1,
                directory.resolve("cluster"),
                GrapeCli.class.getName(),
                "force",
                List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        try (LocalCluster cluster = LocalCluster.create(spec, false);
                HttpClient http = HttpClient.newHttpClient()) {
            cluster.startAll();
            String endpoint = cluster.endpoint(1);
            createSampleCollection(endpoint);
            cluster.awaitGateways(Duration.ofSeconds(60));
            SoftAssertions softly = new SoftAssertions();
            int shownOutputs = 0;
            for (Path page : pages()) {
                for (DocsExample example : DocsExample.parse(Files.readString(page))) {
                    String output = example.words().getFirst().equals("curl")
                            ? runCurl(example.words(), http, cluster.httpUrl(1))
                            : runGrape(example.words(), endpoint);
                    softly.assertThat(output).as("%s: %s", page, example).matches(example::agreesWith);
                    if (example.shownOutput() != null) {
                        shownOutputs++;
                    }
                }
            }
            softly.assertAll();
            assertThat(shownOutputs).isGreaterThan(10);
        }
    }
}
