package io.grape.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Floats;
import io.grape.mapping.Ids;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.launcher.JavaModuleOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Submits a job with the shaded jar to a Spark cluster that has no other class of Grape or gRPC. */
@Tag("slow")
class SparkSubmitTest {
    private static final Path CONNECTOR = Path.of(System.getProperty("grape.spark.connector"));
    private static final String JAVA_HOME = System.getProperty("grape.spark.java", System.getProperty("java.home"));
    private static final String COLLECTION = "submitted";
    private static final int JAVA_17_CLASS_VERSION = 61;

    @Test
    void jarHoldsOnlyRelocatedClassesForJava17() throws IOException {
        try (JarFile jar = new JarFile(CONNECTOR.toFile())) {
            assertThat(jar.stream().filter(entry -> entry.getName().endsWith(".class")))
                    .isNotEmpty()
                    .allSatisfy(entry -> {
                        assertThat(entry.getName()).matches("io/grape/(spark|mapping)/.*");
                        try (InputStream in = jar.getInputStream(entry)) {
                            assertThat((int) in.readNBytes(8)[7]).isLessThanOrEqualTo(JAVA_17_CLASS_VERSION);
                        }
                    });
        }
    }

    @Test
    void everyRowArrivesAfterAnExecutorAndALeaderAreKilled() throws Exception {
        SecuredCluster cluster = SecuredCluster.shared();
        Path home = sparkHome();
        try (ServerSocket gate = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            Process driver = submit(home, gate.getLocalPort(), cluster);
            try {
                int leader;
                try (Socket victim = accept(gate, driver, home);
                        Socket survivor = accept(gate, driver, home)) {
                    long pid = new DataInputStream(victim.getInputStream()).readLong();
                    assertThat(pid).isNotIn(driver.pid(), new DataInputStream(survivor.getInputStream()).readLong());
                    assertThat(cluster.points(COLLECTION))
                            .as("two half-written partitions")
                            .hasSize(LoadJob.PARTITION_ROWS);
                    leader = cluster.leader();
                    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
                }
                cluster.nodes.kill(leader);
                assertThat(driver.waitFor(5, TimeUnit.MINUTES))
                        .as("finished; see %s", home)
                        .isTrue();
                assertThat(driver.exitValue()).as("exit code; see %s", home).isZero();
                verifyPoints(cluster.points(COLLECTION));
            } finally {
                driver.descendants().forEach(ProcessHandle::destroyForcibly);
                driver.destroyForcibly();
                cluster.startStoppedNodes();
            }
        }
        List<String> log = logLines(home);
        assertThat(log)
                .filteredOn(line -> line.contains("Lost task"))
                .singleElement()
                .asString()
                .contains("ExecutorLostFailure");
        assertThat(log).filteredOn(line -> line.contains("Retrying request")).isNotEmpty();
        assertThat(log)
                .filteredOn(line -> line.contains("SparkListenerSQLExecutionStart"))
                .isNotEmpty();
        assertThat(log).filteredOn(line -> line.contains(cluster.apiKey)).isEmpty();
    }

    private static Socket accept(ServerSocket gate, Process driver, Path home) throws IOException {
        gate.setSoTimeout(1000);
        return await("a task; see " + home)
                .atMost(Duration.ofMinutes(5))
                .failFast("the job ended; see " + home, () -> !driver.isAlive())
                .ignoreExceptions()
                .until(gate::accept, Socket::isConnected);
    }

    private static void verifyPoints(List<RetrievedPoint> points) {
        Map<String, RetrievedPoint> byId =
                points.stream().collect(Collectors.toMap(point -> point.getId().getUuid(), point -> point));
        assertThat(byId.size()).isEqualTo(LoadJob.PARTITIONS * LoadJob.PARTITION_ROWS);
        for (long n = 0; n < byId.size(); n++) {
            RetrievedPoint point = byId.get(Ids.hash("doc-" + n).toString());
            assertThat(point.getVectors().getVector().getDense().getDataList())
                    .isEqualTo(Floats.asList(LoadJob.vector(n)));
            assertThat(point.getPayloadMap())
                    .isEqualTo(Map.of(
                            "id",
                            ValueFactory.value("doc-" + n),
                            "meta",
                            ValueFactory.value(Map.of("n", ValueFactory.value(n)))));
        }
    }

    /** Returns the output of the driver and the executors, and the event log. */
    private static List<String> logLines(Path home) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.filter(path ->
                            Files.isRegularFile(path) && !path.toString().endsWith(".jar"))
                    .toList()) {
                lines.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
            }
        }
        return lines;
    }

    private static Path sparkHome() throws IOException {
        Path home = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "spark");
        Path jars = Files.createDirectory(home.resolve("jars"));
        for (String jar : Files.readString(CONNECTOR.resolveSibling("spark-jars.txt"))
                .strip()
                .split(File.pathSeparator)) {
            Files.createSymbolicLink(jars.resolve(Path.of(jar).getFileName()), Path.of(jar));
        }
        Files.writeString(Files.createDirectory(home.resolve("conf")).resolve("log4j2.properties"), """
                appender.console.type = Console
                appender.console.name = console
                appender.console.layout.type = PatternLayout
                appender.console.layout.pattern = %d %p %c{1}: %m%n
                rootLogger = info, console
                logger.grape.name = io.grape
                logger.grape.level = trace
                """);
        Files.writeString(home.resolve("conf/spark-defaults.conf"), """
                spark.ui.enabled false
                spark.driver.host 127.0.0.1
                spark.eventLog.enabled true
                spark.eventLog.compress false
                spark.eventLog.dir %s
                """.formatted(home.toUri()));
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(home.resolve("job.jar")));
                InputStream job = LoadJob.class.getResourceAsStream("LoadJob.class")) {
            jar.putNextEntry(new JarEntry("io/grape/spark/LoadJob.class"));
            job.transferTo(jar);
        }
        return home;
    }

    /** Starts the class that {@code bin/spark-submit} starts, with the same JVM options. */
    private static Process submit(Path home, int gatePort, SecuredCluster cluster) throws IOException {
        List<String> command = new ArrayList<>(List.of(JAVA_HOME + "/bin/java", "-Xmx1g", "-cp", "conf:jars/*"));
        command.addAll(List.of(JavaModuleOptions.defaultModuleOptionArray()));
        command.addAll(List.of("org.apache.spark.deploy.SparkSubmit", "--master", "local-cluster[2,1,1024]"));
        command.addAll(List.of("--jars", CONNECTOR.toString(), "--class", LoadJob.class.getName(), "job.jar"));
        command.addAll(List.of(Integer.toString(gatePort), "batch", "100"));
        cluster.options(COLLECTION).forEach((name, value) -> command.addAll(List.of(name, value)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("driver.log").toFile());
        builder.environment().put("JAVA_HOME", JAVA_HOME);
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        builder.environment().put("SPARK_HOME", home.toString());
        builder.environment().put("SPARK_SCALA_VERSION", "2.13");
        return builder.start();
    }
}
