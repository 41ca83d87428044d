package io.grape.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateFilesTest {
    private static final int NOBODY = 65_534;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"rw-------, rw-------", "rw-r-----, rw-r-----", "rw-rw-rw-, rw-------"})
    void replacementKeepsTheIntendedReaders(String before, String after) throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(before));
        if (Files.getAttribute(file, "unix:uid").equals(0)) {
            Files.setAttribute(file, "unix:uid", NOBODY);
            Files.setAttribute(file, "unix:gid", NOBODY);
        }
        Map<String, Object> owners = Files.readAttributes(file, "unix:uid,gid");
        PrivateFiles.replace(file, "new");

        assertThat(file).hasContent("new");
        assertThat(Files.readAttributes(file, "unix:uid,gid")).isEqualTo(owners);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo(after);
        assertThat(directory.toFile().list()).containsExactly("keys");
    }

    @Test
    void openFileOfRootStaysReadableForTheService() throws IOException {
        Path file = PrivateFiles.publish(directory.resolve("keys"), "old");
        assumeTrue(Files.getAttribute(file, "unix:uid").equals(0));

        PrivateFiles.replace(file, "new");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r--r--");
    }

    @Test
    void linkDoesNotRedirectASecret() throws IOException {
        Path victim = PrivateFiles.publish(directory.resolve("victim"), "old");
        Path link = Files.createSymbolicLink(directory.resolve("node.key"), victim);

        PrivateFiles.replace(link, "secret");

        assertThat(victim).hasContent("old");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(link)))
                .isEqualTo(PrivateFiles.FILE);
    }

    @Test
    void sharedDirectoryIsReportedInsteadOfClosed() throws IOException {
        List<String> warnings = new ArrayList<>();
        Files.setAttribute(directory, "unix:mode", 01777);
        PrivateFiles.restrict(directory, warnings::add);
        assertThat(warnings).singleElement().asString().contains(directory + " is open to other users");
        assertThat(Files.getPosixFilePermissions(directory)).hasSize(9);

        Files.setAttribute(directory, "unix:mode", 0777);
        PrivateFiles.restrict(directory, warnings::add);
        assertThat(warnings).hasSize(1);
        assertThat(Files.getPosixFilePermissions(directory)).hasSize(3);
    }
}
