package io.grape.benchmarks.gates;

import org.junit.jupiter.api.Tag;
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
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command in the {@code sh} blocks of the README and the docs against a real node. To skip a block,
 * precede it with {@code <!-- not run in the tests: reason -->}.
 */
@Tag("extended")
class DocsExamplesTest {
    private static final String SKIP_MARKER = "<!-- not run in the tests: ";
    private static final String SAMPLE_DATA = "data/glove-20k.gvec";
    private static final int DIMENSION = 8;
    private static final int ROWS = 200;

    @TempDir
    private Path directory;

    private record Example(Path page, String line) {}

    private static List<Example> examples() throws IOException {
        List<Example> examples = new ArrayList<>();
        Path root = Repository.find().root();
        List<Path> pages = new ArrayList<>(List.of(root.resolve("README.md")));
        try (Stream<Path> files = Files.walk(root.resolve("docs"))) {
            files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
        }
        for (Path page : pages) {
            boolean inShellBlock = false;
            boolean isSkipped = false;
            String previousLine = "";
            StringBuilder command = new StringBuilder();
            for (String line : Files.readAllLines(page)) {
                if (!inShellBlock && line.equals("```sh")) {
                    inShellBlock = true;
                    isSkipped = previousLine.startsWith(SKIP_MARKER)
                            && previousLine.length() > SKIP_MARKER.length() + "-->".length();
                } else if (inShellBlock && line.startsWith("```")) {
                    inShellBlock = false;
                    assertThat(command).as("unfinished command in %s", page).isEmpty();
                } else if (inShellBlock && !isSkipped && !line.isBlank()) {
                    command.append(line).append('\n');
                    if (!line.endsWith("\\") && ShellWords.split(command.toString()) != null) {
                        examples.add(new Example(root.relativize(page), command.toString()));
                        command.setLength(0);
                    }
                }
                previousLine = line;
            }
        }
        return examples;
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
            CollectionInfo films = client.createCollection("films", 3, Metric.COSINE);
            client.on(films)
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

    private List<String> arguments(String line, String endpoint) {
        List<String> arguments = Objects.requireNonNull(ShellWords.split(line));
        assertThat(arguments.removeFirst()).as(line).isIn("grape", "./grape");
        arguments.replaceAll(this::resolveFile);
        int optionIndex = Math.max(arguments.indexOf("--endpoints"), arguments.indexOf("-e"));
        if (optionIndex >= 0) {
            arguments.set(optionIndex + 1, endpoint);
        } else {
            arguments.addAll(List.of("--endpoints", endpoint));
        }
        return arguments;
    }

    @Test
    void documentedCommandsSucceed() throws IOException {
        Files.write(directory.resolve("words.npy"), npy());
        Files.createDirectory(directory.resolve("data"));
        Files.copy(Repository.find().root().resolve(SAMPLE_DATA), directory.resolve(SAMPLE_DATA));
        List<Example> examples = examples();
        assertThat(examples).hasSizeGreaterThan(10);
        ClusterSpec spec = new ClusterSpec(
                1,
                directory.resolve("cluster"),
                GrapeCli.class.getName(),
                "force",
                List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        try (LocalCluster cluster = LocalCluster.create(spec, false)) {
            cluster.startAll();
            String endpoint = cluster.endpoint(1);
            createSampleCollection(endpoint);
            // Run ingest commands first, because the others query their data. An import may run more than once.
            List<Example> ordered = new ArrayList<>(examples);
            ordered.sort((a, b) ->
                    Boolean.compare(b.line().contains(" ingest "), a.line().contains(" ingest ")));
            for (Example example : ordered) {
                StringWriter output = new StringWriter();
                PrintWriter writer = new PrintWriter(output, true);
                int exitCode = GrapeCli.run(
                        writer, writer, arguments(example.line(), endpoint).toArray(String[]::new));
                assertThat(exitCode).as("%s%n%s", example, output).isZero();
                assertThat(output.toString()).as("%s", example).doesNotContainPattern("^(0 hits|(Updated|Deleted) 0 )");
            }
        }
    }
}
