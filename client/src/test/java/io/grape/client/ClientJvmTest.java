package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs an application in its own JVM. Set {@code -Dgrape.client.jdk=DIRECTORY} to use another JDK, such as Java 21. */
@Tag("extended")
class ClientJvmTest extends ClientFixture {
    private static final String REQUIRED_FLAG = "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED";

    /** Sends enough requests for the transport to check whether it can use native socket calls. */
    private static final String APPLICATION = """
            import io.grape.client.*;
            import io.grape.client.bulk.*;
            import io.grape.client.collection.*;
            import io.grape.model.schema.*;

            class Application {
                public static void main(String[] args) {
                    var words = new CollectionInfo(CollectionDefinition.of(7, "words", 2, Metric.COSINE), 0, 0, 0);
                    try (var client = GrapeClient.connect(ClientConfig.builder().endpoint(args[0]).build())) {
                        for (int id = 0; id < 300; id++) {
                            client.bulk().upsert(words, new PointBatch(2).add(id, new float[] {1, 2}));
                        }
                        System.out.println("writes: " + client.bulk().sequenced().lastSequence());
                    }
                }
            }
            """;

    @Test
    void clientNeedsOnlyOneJvmFlag(@TempDir Path directory) throws Exception {
        cluster.script = FakeNode::acknowledge;
        startNodes(1);

        assertThat(run(directory, APPLICATION, 0, REQUIRED_FLAG))
                .contains("writes: 300")
                .doesNotContain("WARNING:", "Exception", "Error");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "new PointBatch(2);"})
    void missingFlagIsNamed(String firstStatement, @TempDir Path directory) throws Exception {
        startNodes(1);
        String application = APPLICATION.replace("var words", firstStatement + "var words");

        assertThat(run(directory, application, 1)).contains(REQUIRED_FLAG).doesNotContain("IllegalAccessError");
    }

    private String run(Path directory, String application, int exitCode, String... flags) throws Exception {
        Path java = Path.of(System.getProperty("grape.client.jdk", System.getProperty("java.home")), "bin", "java");
        Path source = Files.writeString(directory.resolve("Application.java"), application);
        Path output = directory.resolve("output.txt");
        var builder =
                new ProcessBuilder(java.toString(), "-cp", classPath(), source.toString(), cluster.endpoints.get(1));
        builder.command().addAll(1, List.of(flags));
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            String text = Files.readString(output);
            assertThat(process.exitValue()).as("%s", text).isEqualTo(exitCode);
            return text;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Omits the platform module, which requires Java 25 and is only a compile-time dependency of the client. */
    private static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.matches(".*(grape-platform|platform.target).*"))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
