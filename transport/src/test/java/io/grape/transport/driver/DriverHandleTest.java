package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.transport.TestEndpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverHandleTest {
    @TempDir
    private Path tempDir;

    @Test
    void embeddedDriverIsShareableAndDeletesDirectoryOnClose() {
        Path directory = tempDir.resolve("driver");
        DriverConfig config = DriverConfig.embedded().withDirectory(directory).withIdleMode(IdleMode.SLEEP);
        try (DriverHandle driver = DriverHandle.forNode(config, 1, "localhost:1")) {
            assertThat(driver.isEmbedded()).isTrue();
            assertThat(driver.directory()).isEqualTo(directory);
            try (DriverHandle externalClient = DriverHandle.forClient(DriverConfig.external(directory), 1)) {
                assertThat(externalClient.isEmbedded()).isFalse();
                assertThat(externalClient.aeron().isClosed()).isFalse();
                assertThat(externalClient.aeron().context().driverTimeoutMs())
                        .as("a client in the driver's process survives the same pauses")
                        .isEqualTo(driver.aeron().context().driverTimeoutMs());
            }
            assertThat(driver.aeron().isClosed()).isFalse();
        }
        assertThat(directory).doesNotExist();
    }

    @Test
    void pollerModeRunsDriverOnCallingThread() {
        Path directory = tempDir.resolve("driver");
        DriverConfig config =
                DriverConfig.embedded().withDirectory(directory).withThreadingMode(DriverThreadingMode.POLLER);
        Set<Thread> initialThreads = Thread.getAllStackTraces().keySet();
        try (DriverHandle driver = DriverHandle.forClient(config, 1)) {
            Subscription subscription = TestEndpoints.subscribeOnEphemeralPort(driver, 7);
            ExclusivePublication publication =
                    driver.aeron().addExclusivePublication("aeron:udp?endpoint=" + subscription.resolvedEndpoint(), 7);
            UnsafeBuffer message = new UnsafeBuffer(new byte[] {42});
            List<Byte> received = new ArrayList<>();
            boolean isSent = false;
            while (received.isEmpty()) {
                isSent = isSent || publication.offer(message) > 0;
                driver.doWork();
                subscription.poll((buffer, offset, length, header) -> received.add(buffer.getByte(offset)), 1);
            }
            assertThat(received).containsExactly((byte) 42);
            Set<Thread> newThreads = new HashSet<>(Thread.getAllStackTraces().keySet());
            newThreads.removeAll(initialThreads);
            assertThat(newThreads).noneMatch(thread -> thread.getName().contains(directory.toString()));
            assertThat(driver.pollerIdle(IdleMode.BACKOFF)).isSameAs(driver.idle());
        }
        assertThat(directory).doesNotExist();
    }

    @Test
    void doWorkIsNoOpInSharedMode() {
        DriverConfig config = DriverConfig.embedded().withDirectory(tempDir.resolve("driver"));
        try (DriverHandle driver = DriverHandle.forClient(config, 1)) {
            assertThat(driver.doWork()).isZero();
            assertThat(driver.pollerIdle(IdleMode.BACKOFF)).isNotSameAs(driver.idle());
        }
    }

    @Test
    void rejectsDirectoryContainingUnrelatedFiles() throws IOException {
        Path file = Files.writeString(tempDir.resolve("letter"), "precious");
        DriverConfig config = DriverConfig.embedded().withDirectory(tempDir);
        assertThatThrownBy(() -> DriverHandle.forNode(config, 1, "localhost:1"))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
                .hasMessageContaining(tempDir.toString());
        assertThat(file).hasContent("precious");
    }

    @Test
    void rejectsDirectoryOfRunningDriver() {
        DriverConfig config = DriverConfig.embedded().withDirectory(tempDir.resolve("driver"));
        try (DriverHandle first = DriverHandle.forNode(config, 1, "localhost:1")) {
            assertThatThrownBy(() -> DriverHandle.forNode(config, 2, "localhost:2"))
                    .hasMessageContaining("process " + ProcessHandle.current().pid());
            assertThat(first.aeron().isClosed()).isFalse();
        }
        try (DriverHandle restarted = DriverHandle.forNode(config, 1, "localhost:1")) {
            assertThat(restarted.directory()).exists();
        }
    }

    @Test
    void directoryCreationFailureReportsPath() throws IOException {
        Path file = Files.writeString(tempDir.resolve("file"), "in the way");
        DriverConfig config = DriverConfig.embedded().withDirectory(file.resolve("driver"));
        assertThatThrownBy(() -> DriverHandle.forNode(config, 1, "localhost:1"))
                .isInstanceOfSatisfying(FaultException.class, e -> {
                    assertThat(e.code()).isEqualTo(ErrorCode.IO_FAILURE);
                    assertThat(e.severity()).isEqualTo(FaultException.Severity.FAIL_NODE);
                })
                .hasMessageContaining(file.toString());
    }

    @Test
    void missingExternalDriverFailsWithHint() {
        assertThatThrownBy(() -> DriverHandle.forClient(DriverConfig.external(tempDir.resolve("none")), 1))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("cannot connect to a media driver in " + tempDir.resolve("none"))
                .hasMessageContaining("Start the driver");
    }

    @Test
    void socketBufferLengthIsCappedByKernelLimit() throws IOException {
        Path limit = tempDir.resolve("rmem_max");
        assertThat(DriverHandle.socketBufferLength(limit, 5000)).isEqualTo(5000);
        Files.writeString(limit, "4096\n");
        assertThat(DriverHandle.socketBufferLength(limit, 5000)).isEqualTo(4096);
        assertThat(DriverHandle.socketBufferLength(limit, 4096)).isEqualTo(4096);
        Files.writeString(limit, "many");
        assertThat(DriverHandle.socketBufferLength(limit, 5000)).isEqualTo(5000);
    }
}
