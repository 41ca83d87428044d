package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.grape.platform.testing.Wait;
import io.grape.transport.TestEndpoints;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Waits use a one-hour timeout, so a lost wakeup makes the test time out. */
@Timeout(60)
class DriverSelectorTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @TempDir
    private Path tempDir;

    @Test
    void wakeBeforeAwaitIsNotLost() {
        try (DriverSelector selector = DriverSelector.open()) {
            selector.wake();
            selector.await(HOUR_NS);
        }
    }

    @Test
    void selectingThreadSeesWorkPublishedBeforeWake() throws InterruptedException {
        try (DriverSelector selector = DriverSelector.open()) {
            WakeableIdleStrategy consumer = new WakeableIdleStrategy(IdleMode.BACKOFF, HOUR_NS, selector);
            consumer.enableDeepIdle(HOUR_NS);
            WakeableIdleStrategy producer = new WakeableIdleStrategy(IdleMode.BACKOFF, HOUR_NS);
            producer.addWakeTarget(consumer);
            AtomicInteger produced = new AtomicInteger();
            AtomicInteger consumed = new AtomicInteger();
            Thread thread = new Thread(() -> {
                while (consumed.get() < 1_000) {
                    int work = produced.get() - consumed.get();
                    consumed.addAndGet(work);
                    consumer.idle(work);
                }
            });
            thread.start();
            for (int i = 0; i < 1_000; i++) {
                produced.incrementAndGet();
                producer.idle(1);
                while (consumed.get() <= i) {
                    Thread.onSpinWait();
                }
            }
            thread.join();
            assertThat(consumed).hasValue(1_000);
        }
    }

    @Test
    void parksAndRemainsWakeableWhenPollingIsRequired() throws InterruptedException {
        try (DriverSelector selector = DriverSelector.open()) {
            WakeableIdleStrategy consumer = new WakeableIdleStrategy(IdleMode.BACKOFF, HOUR_NS, selector);
            consumer.requirePollingWhen(() -> true);
            AtomicBoolean isDone = new AtomicBoolean();
            Thread thread = new Thread(() -> {
                while (!isDone.get()) {
                    consumer.idle(0);
                }
            });
            thread.start();
            while (thread.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            isDone.set(true);
            consumer.wake();
            thread.join();
            assertThat(consumer.isWokenBySockets()).isTrue();
        }
    }

    @Test
    void yieldModeIsNotWokenBySockets() {
        try (DriverSelector selector = DriverSelector.open()) {
            assertThat(new WakeableIdleStrategy(IdleMode.YIELD, HOUR_NS, selector).isWokenBySockets())
                    .isFalse();
        }
    }

    /** Sends one message at a time. If batches were flushed only by the next heartbeat, the test would time out. */
    @ParameterizedTest
    @EnumSource(names = {"POLLER", "SHARED"})
    void fragmentedMessagesArriveIntactWithoutRetransmits(DriverThreadingMode threads) {
        DriverConfig config =
                DriverConfig.embedded().withThreadingMode(threads).withDirectory(tempDir.resolve("driver"));
        try (DriverHandle driver = DriverHandle.forClient(config, 1)) {
            Subscription subscription = TestEndpoints.subscribeOnEphemeralPort(driver, 7);
            ExclusivePublication publication = driver.aeron()
                    .addExclusivePublication("aeron:udp?mtu=1408|endpoint=" + subscription.resolvedEndpoint(), 7);
            List<byte[]> received = new ArrayList<>();
            FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) -> {
                received.add(new byte[length]);
                buffer.getBytes(offset, received.getLast());
            });
            SplittableRandom random = new SplittableRandom(1);

            for (int i = 0; i < 1_500; i++) {
                byte[] message = new byte[random.nextInt(1, 20_000)];
                random.nextBytes(message);
                Wait.until("offer accepted", () -> {
                    driver.doWork();
                    return subscription.isConnected() && publication.offer(new UnsafeBuffer(message)) > 0;
                });
                driver.idle().wake();
                Wait.until("message received", () -> {
                    driver.doWork();
                    subscription.poll(assembler, 100);
                    return !received.isEmpty();
                });
                assertThat(Arrays.mismatch(received.removeLast(), message)).isEqualTo(-1);
            }

            assertThat(driver.aeron().countersReader().getCounterValue(SystemCounterDescriptor.RETRANSMITS_SENT.id()))
                    .isZero();
        }
    }

    @Test
    void incomingDatagramWakesDriver() throws InterruptedException {
        DriverConfig config = DriverConfig.embedded().withThreadingMode(DriverThreadingMode.POLLER);
        try (DriverHandle receiver = DriverHandle.forClient(config.withDirectory(tempDir.resolve("in")), 1);
                DriverHandle sender = DriverHandle.forClient(config.withDirectory(tempDir.resolve("out")), 2)) {
            Subscription subscription = TestEndpoints.subscribeOnEphemeralPort(receiver, 7);
            ExclusivePublication publication =
                    sender.aeron().addExclusivePublication("aeron:udp?endpoint=" + subscription.resolvedEndpoint(), 7);
            while (!subscription.isConnected() || !publication.isConnected()) {
                receiver.doWork();
                sender.doWork();
            }
            WakeableIdleStrategy idle = receiver.pollerIdle(IdleMode.BACKOFF);
            idle.enableDeepIdle(HOUR_NS);
            AtomicInteger received = new AtomicInteger();
            Thread thread = new Thread(() -> {
                while (received.get() < 100) {
                    int work = receiver.doWork();
                    work += subscription.poll((buffer, offset, length, header) -> received.incrementAndGet(), 10);
                    idle.idle(work);
                }
            });
            thread.start();
            UnsafeBuffer message = new UnsafeBuffer(new byte[] {42});
            for (int i = 0; i < 100; i++) {
                while (publication.offer(message) < 0) {
                    sender.doWork();
                }
                while (received.get() <= i) {
                    sender.doWork();
                }
            }
            thread.join();
            assertThat(received).hasValue(100);
        }
    }

    @Test
    void wakeIsSafeWhenInterruptedOrClosed() {
        DriverSelector selector = DriverSelector.open();
        try (selector) {
            Thread.currentThread().interrupt();
            selector.wake();
            assertThat(Thread.interrupted()).isTrue();
            selector.await(HOUR_NS);

            selector.wake();
            selector.await(HOUR_NS);
        }
        selector.wake();
    }

    @Test
    void wokenThreadNeverBlocksOnWakerLock() throws InterruptedException {
        try (DriverSelector selector = DriverSelector.open()) {
            // Warm up first, because class loading acquires locks.
            serveRequests(selector, 3, 10);

            assertThat(serveRequests(selector, 3, 5_000)).isZero();
        }
    }

    @Test
    void noWakeupIsLostWithMoreWakersThanPipes() throws InterruptedException {
        try (DriverSelector selector = DriverSelector.open()) {
            serveRequests(selector, 16, 1_000);
        }
    }

    /** Serves blocking requests from several threads and returns how often the calling thread blocked on a monitor. */
    private static long serveRequests(DriverSelector selector, int wakers, int requestsPerWaker)
            throws InterruptedException {
        Queue<Semaphore> requests = new ConcurrentLinkedQueue<>();
        Runnable waker = () -> {
            Semaphore response = new Semaphore(0);
            for (int i = 0; i < requestsPerWaker; i++) {
                requests.add(response);
                selector.wake();
                response.acquireUninterruptibly();
            }
        };
        List<Thread> threads = Stream.generate(
                        () -> Thread.ofPlatform().daemon().start(waker))
                .limit(wakers)
                .toList();
        long before = blockedCount();
        for (int remaining = wakers * requestsPerWaker; remaining > 0; remaining--) {
            while (requests.isEmpty()) {
                selector.await(HOUR_NS);
                if (Thread.interrupted()) {
                    throw new InterruptedException("lost wakeup");
                }
            }
            requests.remove().release();
        }
        long blocked = blockedCount() - before;
        for (Thread thread : threads) {
            thread.join();
        }
        return blocked;
    }

    private static long blockedCount() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getBlockedCount();
    }
}
