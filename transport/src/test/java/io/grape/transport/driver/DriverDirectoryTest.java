package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverDirectoryTest {
    @TempDir
    private Path sharedMemory;

    @TempDir
    private Path tempDir;

    @Test
    void prefersSharedMemory() {
        assertThat(DriverDirectory.choose(sharedMemory, tempDir, "n", 1)).isEqualTo(sharedMemory.resolve("n"));
    }

    @Test
    void fallsBackToTempDirWhenSharedMemoryIsTooSmallOrMissing() {
        assertThat(DriverDirectory.choose(sharedMemory, tempDir, "n", Long.MAX_VALUE))
                .isEqualTo(tempDir.resolve("n"));
        assertThat(DriverDirectory.choose(sharedMemory.resolve("absent"), tempDir, "n", 1))
                .isEqualTo(tempDir.resolve("n"));
    }

    @Test
    void sanitizesDirectoryNames() {
        assertThat(DriverDirectory.nodeName("a/b", 3, "[::1]:9000", 42)).isEqualTo("grape-node-a_b-3-___1__9000-42");
        assertThat(DriverDirectory.clientName("me", 255, 42)).isEqualTo("grape-client-me-ff-42");
    }

    @Test
    void removesOnlyStaleDirectoriesOfSameUser() throws IOException {
        long deadPid = exitedProcessId();
        long livePid = ProcessHandle.current().pid();
        Path staleDir = Files.createDirectory(sharedMemory.resolve(DriverDirectory.clientName("me", 1, deadPid)));
        Files.writeString(staleDir.resolve("file"), "left over");
        Path staleNodeDir =
                Files.createDirectory(sharedMemory.resolve(DriverDirectory.nodeName("me", 1, "a:1", deadPid)));
        Path activeDir = Files.createDirectory(sharedMemory.resolve(DriverDirectory.clientName("me", 2, livePid)));
        Path otherUserDir = Files.createDirectory(sharedMemory.resolve(DriverDirectory.clientName("you", 3, deadPid)));
        Path malformedDir = Files.createDirectory(sharedMemory.resolve("grape-client-me-x-y"));
        assertThat(DriverDirectory.removeStale(sharedMemory, "me")).isEqualTo(2);
        assertThat(staleDir).doesNotExist();
        assertThat(staleNodeDir).doesNotExist();
        assertThat(activeDir).exists();
        assertThat(otherUserDir).exists();
        assertThat(malformedDir).exists();
    }

    /** Aeron logs just before opening the CnC file, so deleting it from the log callback reproduces the race. */
    @Test
    void skipsDirectoryRemovedConcurrently() throws IOException {
        Path staleDir = Files.createDirectory(
                sharedMemory.resolve(DriverDirectory.nodeName("me", 1, "a:1", exitedProcessId())));
        Path cnc = Files.write(staleDir.resolve("cnc.dat"), new byte[4096]);

        assertThat(DriverDirectory.isStale(staleDir, _ -> cnc.toFile().delete()))
                .isFalse();

        assertThat(cnc).doesNotExist();
    }

    @Test
    void removesDirectoryForSameEndpointRegardlessOfPid() throws IOException {
        long livePid = ProcessHandle.current().pid();
        Path sameEndpointDir =
                Files.createDirectory(sharedMemory.resolve(DriverDirectory.nodeName("me", 1, "a:1", livePid)));
        Path otherEndpointDir =
                Files.createDirectory(sharedMemory.resolve(DriverDirectory.nodeName("me", 1, "a:10", livePid)));
        assertThat(DriverDirectory.removeForNode(sharedMemory, "me", 1, "a:1")).isEqualTo(1);
        assertThat(sameEndpointDir).doesNotExist();
        assertThat(otherEndpointDir).exists();
    }

    @Test
    void detectsPidReuse() throws IOException {
        long pid = ProcessHandle.current().pid();
        Instant startTime = ProcessHandle.current().info().startInstant().orElseThrow();
        assertThat(DriverDirectory.isDriverProcess(pid, startTime.plusSeconds(1)))
                .isTrue();
        assertThat(DriverDirectory.isDriverProcess(pid, startTime.minusSeconds(1)))
                .isFalse();
        assertThat(DriverDirectory.isDriverProcess(exitedProcessId(), startTime))
                .isFalse();
        assertThat(DriverDirectory.isDriverProcess(-1, startTime)).isFalse();
    }

    private static long exitedProcessId() throws IOException {
        Process process = new ProcessBuilder("true").start();
        process.onExit().join();
        return process.pid();
    }
}
