package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grape.cli.ExitCode;
import io.grape.cli.GrapeCli;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the backup commands against SeaweedFS, which checks request signatures. */
class S3BackupTest {
    private static final String SECRET_PROPERTY = "aws.secretAccessKey";
    private static final String KEY_PROPERTY = "aws.accessKeyId";

    private int port;

    @TempDir
    private Path directory;

    @Test
    void backsUpVerifiesPrunesAndRestores() throws Exception {
        Process server = startServer();
        System.setProperty(KEY_PROPERTY, "grape");
        System.setProperty(SECRET_PROPERTY, "secret");
        try (ProcessCluster cluster = ProcessCluster.start(1);
                GrapeClient client = GrapeClient.connect(ClientConfig.of(cluster.address(1)))) {
            await("SeaweedFS; see target/seaweedfs.log")
                    .atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(() -> !server.isAlive())
                    .untilAsserted(() -> Programs.run(
                            Map.of(),
                            "curl",
                            "-fsS",
                            "--aws-sigv4",
                            "aws:amz:us-east-1:s3",
                            "--user",
                            "grape:secret",
                            "-X",
                            "PUT",
                            url() + "/backups"));
            CollectionClient films = client.createCollection("films", 512, Metric.DOT);
            films.upsert(IntStream.range(0, 3000)
                    .mapToObj(id -> Point.of(id, Arrays.copyOf(new float[] {id}, 512)))
                    .toList());
            String node = "--endpoints=" + cluster.address(1);
            assertThat(backup(ExitCode.OK, "list")).contains("No backups");
            assertThat(backup(ExitCode.OK, "create", node)).contains("3,000 points");
            backup(ExitCode.OK, "create", node, "--full");
            films.update(Update.delete(Selector.ids(5)));
            assertThat(backup(ExitCode.OK, "create", node)).contains("(40 added)");
            assertThat(backup(ExitCode.OK, "prune", "--keep=1")).contains("Freed 6,300,000 bytes");
            assertThat(backup(ExitCode.OK, "verify")).hasLineCount(1);
            client.dropCollection("films");
            backup(ExitCode.OK, "restore", node);
            assertThat(client.fixedCollection("films").info().points()).isEqualTo(2999);

            System.setProperty(SECRET_PROPERTY, "wrong");
            assertThat(backup(ExitCode.FAULT, "list")).contains("403", "AWS_SECRET_ACCESS_KEY");
        } finally {
            System.clearProperty(KEY_PROPERTY);
            System.clearProperty(SECRET_PROPERTY);
            server.destroyForcibly().waitFor();
        }
    }

    private Process startServer() throws IOException {
        Iterator<Integer> ports = FreePorts.find(8).iterator();
        port = ports.next();
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "server",
                "-s3",
                "-master.telemetry=false",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=32",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-s3.port.iceberg=0"));
        for (String service : List.of("master", "volume", "filer", "s3")) {
            command.add("-" + service + ".port=" + (service.equals("s3") ? port : ports.next()));
            command.add("-" + service + ".port.grpc=" + ports.next());
        }
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target/seaweedfs.log").toFile());
        builder.environment()
                .putAll(Map.of("AWS_ACCESS_KEY_ID", "grape", "AWS_SECRET_ACCESS_KEY", "secret", "no_proxy", "*"));
        return builder.start();
    }

    private String url() {
        return "http://127.0.0.1:" + port;
    }

    private String backup(int exitCode, String action, String... options) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String[] words = Stream.concat(
                        Stream.of("backup", action, "s3://backups/a b/grape/", "--s3-endpoint", url()),
                        Arrays.stream(options))
                .toArray(String[]::new);
        assertThat(GrapeCli.run(writer, writer, words)).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }
}
