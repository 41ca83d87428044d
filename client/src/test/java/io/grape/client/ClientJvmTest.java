package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
                        System.out.println("writes: " + client.lastSequence());
                    }
                }
            }
            """;

    @Test
    void clientNeedsOnlyOneJvmFlag(@TempDir Path directory) throws Exception {
        cluster.script = FakeNode::acknowledge;
        startNodes(1);
        Path java = Path.of(System.getProperty("grape.client.jdk", System.getProperty("java.home")), "bin", "java");
        Path source = Files.writeString(directory.resolve("Application.java"), APPLICATION);
        Path output = directory.resolve("output.txt");

        Process process = new ProcessBuilder(
                        java.toString(), REQUIRED_FLAG, "-cp", classPath(), source.toString(), cluster.endpoints.get(1))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(output).content().contains("writes: 300").doesNotContain("WARNING:", "Exception", "Error");
            assertThat(process.exitValue()).isZero();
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
