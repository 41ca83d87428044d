package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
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
    void namesAreSanitizedAndDifferForTheSameEndpointAndProcessId() {
        assertThat(DriverDirectory.nodeName("a/b", 3, "[::1]:9000", 42))
                .startsWith("grape-node-a_b-3-___1__9000.42.")
                .isNotEqualTo(DriverDirectory.nodeName("a/b", 3, "[::1]:9000", 42));
        assertThat(DriverDirectory.clientName("me", 255, 42)).startsWith("grape-client-me-ff.42.");
    }

    /** The locked directory has neither a known process nor a heartbeat, as if it were paused in another container. */
    @Test
    void removesOnlyReleasedDirectoriesOfSameUser() throws IOException {
        Path node = create(DriverDirectory.nodeName("me", 1, "a:1", 1));
        Path client = create(DriverDirectory.clientName("me", 1, 1));
        Path otherUser = create(DriverDirectory.clientName("you", 1, 1));
        for (Path directory : List.of(node, client, otherUser)) {
            DriverLock.acquire(directory).close();
        }
        Path starting = create(DriverDirectory.nodeName("me", 1, "a:1", 1));
        Path unrelated = age(create("grape-client-me-x-y"));
        Path paused = create(DriverDirectory.nodeName("me", 1, "a:1", exitedProcessId()));
        try (DriverLock _ = DriverLock.acquire(paused)) {
            age(paused);

            assertThat(DriverDirectory.removeStale(sharedMemory, "me")).isEqualTo(2);
        }
        assertThat(List.of(node, client)).noneMatch(Files::exists);
        assertThat(List.of(otherUser, starting, unrelated, paused)).allMatch(Files::exists);
    }

    @Test
    void nodeWithTheSameIdAndEndpointLeavesALiveDirectoryAlone() {
        try (DriverHandle first = DriverHandle.forNode(DriverConfig.embedded(), 1, "localhost:1")) {
            DriverHandle.forNode(DriverConfig.embedded(), 1, "localhost:1").close();

            assertThat(first.directory().resolve("cnc.dat")).exists();
        }
    }

    @Test
    void directoryWithoutALockIsKeptForTheLongestSurvivablePause() throws IOException {
        Path old = create("grape-node-me-1-a_1-7");
        var context = new MediaDriver.Context()
                .aeronDirectoryName(tempDir.resolve("driver").toString())
                .threadingMode(ThreadingMode.INVOKER);
        try (MediaDriver _ = MediaDriver.launch(context)) {
            var cnc = new UnsafeBuffer(Files.readAllBytes(tempDir.resolve("driver/cnc.dat")));
            cnc.putLong(CncFileDescriptor.pidOffset(0), exitedProcessId());
            Files.write(old.resolve("cnc.dat"), cnc.byteArray());
        }
        age(old);

        assertThat(DriverDirectory.isInUse(old, Instant.now().plus(Duration.ofMinutes(9))))
                .isTrue();
        assertThat(DriverDirectory.isInUse(old, Instant.now().plus(Duration.ofMinutes(12))))
                .isFalse();
    }

    /**
     * Aeron checks the file's length, logs, and opens it in a mode that creates it. The callback leaves the empty file that
     * this produces if another starting node deletes the old one in between.
     */
    @Test
    void cncFileThatBreaksAeronsLivenessCheckIsRemoved() throws IOException {
        Path stale = create("grape-node-me-1-a_1-7");
        Path cnc = Files.write(stale.resolve("cnc.dat"), new byte[4096]);
        Path empty = Files.createFile(stale.resolve("empty"));
        assertThatThrownBy(() -> CommonContext.isDriverActive(
                        stale.toFile(), 0, _ -> empty.toFile().renameTo(cnc.toFile())))
                .isInstanceOf(IndexOutOfBoundsException.class)
                .hasMessage("Range [0, 0 + 128) out of bounds for length 0");
        age(stale);

        assertThat(DriverDirectory.removeStale(sharedMemory, "me")).isOne();
    }

    @Test
    void concurrentStartsRemoveStaleDirectoriesWithAnyContent() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            byte[] content = new byte[random.nextInt(256)];
            if (random.nextBoolean()) {
                random.nextBytes(content);
            }
            Path stale = create("grape-node-me-1-a_1-" + i);
            Files.write(stale.resolve("cnc.dat"), content);
            age(stale);
        }

        var other = CompletableFuture.runAsync(() -> DriverDirectory.removeStale(sharedMemory, "me"));
        DriverDirectory.removeStale(sharedMemory, "me");
        other.join();

        assertThat(sharedMemory).isEmptyDirectory();
    }

    private Path create(String name) throws IOException {
        return Files.createDirectory(sharedMemory.resolve(name));
    }

    private static Path age(Path directory) throws IOException {
        return Files.setLastModifiedTime(directory, FileTime.from(Instant.EPOCH));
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
