package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.node.config.NodeConfig;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.Formation;
import io.grape.server.TestPorts;
import io.grape.transport.fault.LinkFaults;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStopTest {
    @TempDir
    private Path directory;

    /** Simulates a stalled disk by blocking the pipeline thread once, until it is released or a timeout expires. */
    private static final class SlowTurn implements NanoClock {
        private final AtomicReference<@Nullable Thread> pipeline = new AtomicReference<>();
        private final CountDownLatch wanted = new CountDownLatch(1);
        private final CountDownLatch begun = new CountDownLatch(1);
        private final CountDownLatch over = new CountDownLatch(1);
        private final int seconds;

        SlowTurn(int seconds) {
            this.seconds = seconds;
        }

        @Override
        public long nanoTime() {
            Thread thread = Thread.currentThread();
            if (wanted.getCount() == 0 && thread.getName().equals("pipeline") && pipeline.compareAndSet(null, thread)) {
                begun.countDown();
                await(over, seconds);
            }
            return System.nanoTime();
        }

        private static void await(CountDownLatch latch, int seconds) {
            try {
                var _ = latch.await(seconds, TimeUnit.SECONDS);
            } catch (InterruptedException ex) {
                throw new IllegalStateException("interrupted", ex);
            }
        }
    }

    @Test
    void whoeverIsInterruptedWhileClosingStillWaitsForTheNodesThreads() {
        SlowTurn turn = new SlowTurn(1);
        GrapeNode node = launch(turn);
        turn.wanted.countDown();
        SlowTurn.await(turn.begun, 30);
        Thread.currentThread().interrupt();
        node.close();
        assertThat(Thread.interrupted()).as("the interrupt status is preserved").isTrue();
        assertThat(turn.pipeline.get()).isNotNull().matches(thread -> !thread.isAlive(), "has terminated");
        turn.over.countDown();
    }

    /** An interrupt would close the thread's file channels and fail its final writes. */
    @Test
    void aThreadThatADiskHoldsUpForSecondsIsWaitedForAndNotInterrupted() {
        SlowTurn turn = new SlowTurn(8);
        GrapeNode node = launch(turn);
        turn.wanted.countDown();
        SlowTurn.await(turn.begun, 30);
        assertThatCode(node::close).doesNotThrowAnyException();
        assertThatCode(node::awaitShutdown).doesNotThrowAnyException();
    }

    private GrapeNode launch(NanoClock clock) {
        return GrapeNode.launch(
                NodeConfig.single(directory, TestPorts.free()),
                Formation.ALL_MEMBERS,
                new NodeSeams(LinkFaults.NONE, new PlatformFiles(), clock));
    }

    @Test
    void aStartThatEndsInAnErrorLeavesTheDirectoryFree() {
        NanoClock missing = () -> {
            throw new NoClassDefFoundError("injected");
        };
        NodeConfig config = NodeConfig.single(directory, TestPorts.free());
        NodeSeams seams = new NodeSeams(LinkFaults.NONE, new PlatformFiles(), missing);
        assertThatThrownBy(() -> GrapeNode.launch(config, Formation.ALL_MEMBERS, seams))
                .isInstanceOf(NoClassDefFoundError.class);
        DataDirectory.Shape shape = new DataDirectory.Shape(config.groups().shards(), config.groupCount());
        DataDirectory.open(directory, config.nodeId(), shape).close();
    }
}
