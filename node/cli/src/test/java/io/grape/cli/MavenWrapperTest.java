package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code mvnw} without Maven, curl or unzip on the path, against a repository with a stub of Maven. */
@Tag("extended")
class MavenWrapperTest {
    private Path home;
    private Path archive;

    @BeforeEach
    void pinStub(@TempDir Path directory) throws Exception {
        home = directory.resolve("a home");
        archive = Files.createDirectories(home.resolve("org/apache/maven/apache-maven/1"))
                .resolve("apache-maven-1-bin.zip");
        try (var zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            zip.putNextEntry(new ZipEntry("apache-maven-1/bin/mvn"));
            zip.write("#!/bin/sh\necho \"stub <$1>\"\n".getBytes(StandardCharsets.UTF_8));
        }
        byte[] digest = MessageDigest.getInstance("SHA-512").digest(Files.readAllBytes(archive));
        String checksum = HexFormat.of().formatHex(digest);
        String script = Files.readString(Repository.root().resolve("mvnw"))
                .replaceFirst("maven_version=.*", "maven_version=1")
                .replaceFirst("maven_sha512=.*", "maven_sha512=" + checksum);
        Files.writeString(home.resolve("mvnw"), script);
        for (String file : List.of("bin/find-jdk", "bin/download-jdk", ".mvn/InstallMaven.java")) {
            Files.createDirectories(home.resolve(file).getParent());
            Files.copy(Repository.root().resolve(file), home.resolve(file));
        }
        Shell.run("ln -s $(command -v dirname) $(command -v sed) '" + home.resolve("bin") + "'");
    }

    @Test
    void downloadsMavenOnce() throws IOException {
        assertThat(run(0)).contains("downloading", "stub <two words>");
        Files.delete(archive);

        assertThat(run(0)).isEqualTo("stub <two words>\n");
        assertThat(home.resolve(".m2/wrapper").toFile().list()).containsExactly("apache-maven-1");
    }

    @Test
    void rejectsAnArchiveWithAnotherChecksum() throws IOException {
        Files.write(archive, new byte[1], StandardOpenOption.APPEND);

        assertThat(run(69)).contains("SHA-512", "MVNW_REPOURL").doesNotContain("stub <");
        assertThat(home.resolve(".m2")).doesNotExist();
    }

    private String run(int exitCode) throws IOException {
        var builder = new ProcessBuilder("sh", home.resolve("mvnw").toString(), "two words");
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", home.resolve("bin").toString());
        environment.put("HOME", home.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("MVNW_REPOURL", home.toUri().toString());
        Process process = builder.redirectErrorStream(true).start();
        String output = process.inputReader().readAllAsString();
        assertThat(process.onExit().join().exitValue()).as("%s", output).isEqualTo(exitCode);
        return output;
    }
}
