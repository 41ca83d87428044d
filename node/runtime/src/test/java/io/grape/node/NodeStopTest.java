package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.node.config.NodeConfig;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import io.grape.transport.LinkFaults;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStopTest {
    @TempDir
    private Path directory;

    /** Simulates a stalled disk by blocking the pipeline thread once, until it is released or a timeout expires. */
    private static final class StallingClock implements NanoClock {
        private final AtomicReference<@Nullable Thread> pipeline = new AtomicReference<>();
        private final CountDownLatch armed = new CountDownLatch(1);
        private final CountDownLatch stalled = new CountDownLatch(1);
        private final CountDownLatch released = new CountDownLatch(1);
        private final int seconds;

        StallingClock(int seconds) {
            this.seconds = seconds;
        }

        @Override
        public long nanoTime() {
            Thread thread = Thread.currentThread();
            if (armed.getCount() == 0 && thread.getName().equals("pipeline") && pipeline.compareAndSet(null, thread)) {
                stalled.countDown();
                await(released, seconds);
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
    void interruptedCloseStillWaitsForNodeThreads() {
        StallingClock clock = new StallingClock(1);
        GrapeNode node = launch(clock);
        clock.armed.countDown();
        StallingClock.await(clock.stalled, 30);
        Thread.currentThread().interrupt();
        node.close();
        assertThat(Thread.interrupted()).as("the interrupt status is preserved").isTrue();
        assertThat(clock.pipeline.get()).isNotNull().matches(thread -> !thread.isAlive(), "has terminated");
        clock.released.countDown();
    }

    /** An interrupt would close the thread's file channels and fail its final writes. */
    @Test
    @Tag("slow")
    void closeWaitsForStalledThreadWithoutInterruptingIt() {
        StallingClock clock = new StallingClock(8);
        GrapeNode node = launch(clock);
        clock.armed.countDown();
        StallingClock.await(clock.stalled, 30);
        assertThatCode(node::close).doesNotThrowAnyException();
        assertThatCode(node::awaitShutdown).doesNotThrowAnyException();
    }

    private GrapeNode launch(NanoClock clock) {
        return GrapeNode.launch(
                TestNode.durableConfig(directory, TestPorts.free()),
                BootstrapPolicy.ALL_MEMBERS,
                new NodeEnvironment(LinkFaults.NONE, new PlatformFiles(), clock));
    }

    @Test
    void errorDuringStartupUnlocksDataDirectory() {
        NanoClock failingClock = () -> {
            throw new NoClassDefFoundError("injected");
        };
        NodeConfig config = TestNode.durableConfig(directory, TestPorts.free());
        NodeEnvironment environment = new NodeEnvironment(LinkFaults.NONE, new PlatformFiles(), failingClock);
        assertThatThrownBy(() -> GrapeNode.launch(config, BootstrapPolicy.ALL_MEMBERS, environment))
                .isInstanceOf(NoClassDefFoundError.class);
        DataDirectory.ClusterParams clusterParams = DataDirectory.ClusterParams.of(config);
        DataDirectory.open(directory, config.nodeId(), clusterParams).close();
    }
}
