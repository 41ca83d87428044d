package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grape.cli.demo.Repository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code mvnw} with the machine's JDKs hidden, a stub of Maven, and a local server that has a stub of a JDK. */
@Tag("extended")
class JdkDownloadTest {
    private static final int UNAVAILABLE = 69;

    private final AtomicInteger requests = new AtomicInteger();
    private final Map<String, String> variables = new HashMap<>();
    private volatile byte[] archive;
    private volatile boolean isInterrupted;
    private HttpServer server;
    private Path home;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        home = directory.resolve("a home");
        Files.createDirectories(home.resolve("bin"));
        for (String file : List.of("mvnw", "bin/find-jdk", "bin/download-jdk")) {
            Files.copy(Repository.root().resolve(file), home.resolve(file));
        }
        Files.writeString(home.resolve("bin/find-jdk"), """
                jdk_major() { case $1 in "$HOME"/*) sed -n 's/^JAVA_VERSION="\\([0-9]*\\).*/\\1/p' "$1/release" ;; *) false ;; esac; }
                """, StandardOpenOption.APPEND);
        shell("printf '#!/bin/sh\\necho \"Maven on $JAVA_HOME\"' > bin/mvn; chmod +x bin/mvn");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/jdk", exchange -> {
            requests.incrementAndGet();
            try (exchange) {
                exchange.sendResponseHeaders(200, archive.length);
                exchange.getResponseBody().write(archive, 0, archive.length / (isInterrupted ? 2 : 1));
                exchange.getResponseBody().flush();
            }
        });
        server.start();
        variables.put(
                "GRAPE_JDK_URL",
                "http://user:secret@localhost:" + server.getAddress().getPort() + "/jdk?token=secret");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdk-25", "jdk-25/Contents/Home"})
    void downloadsIntoTheCacheOnceAndSaysSo(String layout) throws Exception {
        publish(layout, 25);
        Path jdk = cache().resolve(variables.get("GRAPE_JDK_SHA256"));

        assertThat(run(0)).contains("downloading", "Maven on " + jdk).doesNotContain("secret");
        assertThat(run(0)).isEqualTo("Maven on " + jdk + "\n");
        assertThat(requests).hasValue(1);
        assertThat(cache().toFile().list()).hasSize(1);
    }

    @Test
    void mirrorMustMatchThePinnedChecksumByDefault() throws Exception {
        publish("jdk", 25);
        String actual = variables.remove("GRAPE_JDK_SHA256");

        assertThat(run(UNAVAILABLE)).contains("SHA-256 is " + actual, "GRAPE_JDK_SHA256");
        assertThat(cache()).isEmptyDirectory();
    }

    @Test
    void interruptedTransferLeavesNothingAndCanBeRepeated() throws Exception {
        publish("jdk", 25);
        isInterrupted = true;
        assertThat(run(UNAVAILABLE)).contains("the download of", "failed");
        assertThat(cache()).isEmptyDirectory();

        isInterrupted = false;
        assertThat(run(0)).contains("Maven on " + cache());
    }

    @Test
    void olderJdkIsRejected() throws Exception {
        publish("jdk", 21);

        assertThat(run(UNAVAILABLE)).contains("does not contain JDK 25");
        assertThat(cache()).isEmptyDirectory();
    }

    @Test
    void variableForbidsTheDownload() throws Exception {
        variables.put("GRAPE_JDK_DOWNLOAD", "off");

        assertThat(run(UNAVAILABLE)).contains("GRAPE_JDK_DOWNLOAD", "apt install");
        assertThat(requests).hasValue(0);
        assertThat(cache()).doesNotExist();
    }

    private Path cache() {
        return home.resolve(".cache/grape/jdk");
    }

    private void publish(String layout, int version) throws Exception {
        shell("""
                jdk=files/%s; mkdir -p $jdk/bin $jdk/lib/security
                echo 'JAVA_VERSION="%d.0.1"' > $jdk/release
                echo '#!/bin/sh' > $jdk/bin/javac; chmod +x $jdk/bin/javac
                tar -czf jdk.tar.gz -C files .
                """.formatted(layout, version));
        archive = Files.readAllBytes(home.resolve("jdk.tar.gz"));
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(archive);
        variables.put("GRAPE_JDK_SHA256", HexFormat.of().formatHex(digest));
    }

    private void shell(String script) {
        Shell.run("cd '" + home + "'\n" + script);
    }

    private String run(int exitCode) throws IOException {
        var builder = new ProcessBuilder("sh", home.resolve("mvnw").toString());
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.putAll(variables);
        environment.putAll(
                Map.of("PATH", System.getenv("PATH"), "HOME", home.toString(), "MAVEN_HOME", home.toString()));
        Process process = builder.redirectErrorStream(true).start();
        String output = process.inputReader().readAllAsString();
        assertThat(process.onExit().join().exitValue()).as("%s", output).isEqualTo(exitCode);
        return output;
    }
}
