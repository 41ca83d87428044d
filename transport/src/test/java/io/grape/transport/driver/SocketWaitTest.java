package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.grape.transport.Polling;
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
class SocketWaitTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @TempDir
    private Path folder;

    @Test
    void aWakeBeforeTheWaitEndsIt() {
        try (SocketWait sockets = SocketWait.open()) {
            sockets.wake();
            sockets.await(HOUR_NS);
        }
    }

    @Test
    void aThreadThatWaitsForSocketsSeesWhatWasMadeForItBeforeTheWake() throws InterruptedException {
        try (SocketWait sockets = SocketWait.open()) {
            WakeableIdle consumer = new WakeableIdle(IdleMode.BACKOFF, HOUR_NS, sockets);
            consumer.restsFor(HOUR_NS);
            WakeableIdle producer = new WakeableIdle(IdleMode.BACKOFF, HOUR_NS);
            producer.wakes(consumer);
            AtomicInteger made = new AtomicInteger();
            AtomicInteger taken = new AtomicInteger();
            Thread thread = new Thread(() -> {
                while (taken.get() < 1_000) {
                    int work = made.get() - taken.get();
                    taken.addAndGet(work);
                    consumer.idle(work);
                }
            });
            thread.start();
            for (int i = 0; i < 1_000; i++) {
                made.incrementAndGet();
                producer.idle(1);
                while (taken.get() <= i) {
                    Thread.onSpinWait();
                }
            }
            thread.join();
            assertThat(taken).hasValue(1_000);
        }
    }

    @Test
    void aThreadThatHasUnseenWorkParksInsteadAndIsWokenAllTheSame() throws InterruptedException {
        try (SocketWait sockets = SocketWait.open()) {
            WakeableIdle consumer = new WakeableIdle(IdleMode.BACKOFF, HOUR_NS, sockets);
            consumer.unseenWork(() -> true);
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
    void aModeThatNeverParksIsNotWokenBySockets() {
        try (SocketWait sockets = SocketWait.open()) {
            assertThat(new WakeableIdle(IdleMode.YIELD, HOUR_NS, sockets).isWokenBySockets())
                    .isFalse();
        }
    }

    /** Sends one message at a time. If batches were flushed only by the next heartbeat, the test would time out. */
    @ParameterizedTest
    @EnumSource(names = {"POLLER", "SHARED"})
    void messagesOfManyDatagramsArriveAsTheyWereWithoutBeingSentAgain(DriverThreads threads) {
        DriverConfig config = DriverConfig.embedded().withThreads(threads).withDirectory(folder.resolve("driver"));
        try (DriverHandle driver = DriverHandle.forClient(config, 1)) {
            Subscription in = Polling.listening(driver, 7);
            ExclusivePublication out =
                    driver.aeron().addExclusivePublication("aeron:udp?mtu=1408|endpoint=" + in.resolvedEndpoint(), 7);
            List<byte[]> heard = new ArrayList<>();
            FragmentAssembler hearing = new FragmentAssembler((buffer, offset, length, header) -> {
                heard.add(new byte[length]);
                buffer.getBytes(offset, heard.getLast());
            });
            SplittableRandom random = new SplittableRandom(1);

            for (int i = 0; i < 1_500; i++) {
                byte[] message = new byte[random.nextInt(1, 20_000)];
                random.nextBytes(message);
                Polling.until("offer accepted", () -> {
                    driver.doWork();
                    return in.isConnected() && out.offer(new UnsafeBuffer(message)) > 0;
                });
                driver.idle().wake();
                Polling.until("message received", () -> {
                    driver.doWork();
                    in.poll(hearing, 100);
                    return !heard.isEmpty();
                });
                assertThat(Arrays.mismatch(heard.removeLast(), message)).isEqualTo(-1);
            }

            assertThat(driver.aeron().countersReader().getCounterValue(SystemCounterDescriptor.RETRANSMITS_SENT.id()))
                    .isZero();
        }
    }

    @Test
    void aDatagramEndsTheWaitOfADriver() throws InterruptedException {
        DriverConfig config = DriverConfig.embedded().withThreads(DriverThreads.POLLER);
        try (DriverHandle receiver = DriverHandle.forClient(config.withDirectory(folder.resolve("in")), 1);
                DriverHandle sender = DriverHandle.forClient(config.withDirectory(folder.resolve("out")), 2)) {
            Subscription in = Polling.listening(receiver, 7);
            ExclusivePublication out =
                    sender.aeron().addExclusivePublication("aeron:udp?endpoint=" + in.resolvedEndpoint(), 7);
            while (!in.isConnected() || !out.isConnected()) {
                receiver.doWork();
                sender.doWork();
            }
            WakeableIdle idle = receiver.pollerIdle(IdleMode.BACKOFF);
            idle.restsFor(HOUR_NS);
            AtomicInteger heard = new AtomicInteger();
            Thread thread = new Thread(() -> {
                while (heard.get() < 100) {
                    int work = receiver.doWork();
                    work += in.poll((buffer, offset, length, header) -> heard.incrementAndGet(), 10);
                    idle.idle(work);
                }
            });
            thread.start();
            UnsafeBuffer message = new UnsafeBuffer(new byte[] {42});
            for (int i = 0; i < 100; i++) {
                while (out.offer(message) < 0) {
                    sender.doWork();
                }
                while (heard.get() <= i) {
                    sender.doWork();
                }
            }
            thread.join();
            assertThat(heard).hasValue(100);
        }
    }

    @Test
    void aWakerThatIsInterruptedOrTooLateDoesNoHarm() {
        SocketWait sockets = SocketWait.open();
        try (sockets) {
            Thread.currentThread().interrupt();
            sockets.wake();
            assertThat(Thread.interrupted()).isTrue();
            sockets.await(HOUR_NS);

            sockets.wake();
            sockets.await(HOUR_NS);
        }
        sockets.wake();
    }

    @Test
    void whoIsWokenNeverWaitsForALockOfTheWakers() throws InterruptedException {
        try (SocketWait sockets = SocketWait.open()) {
            // Warm up first, because class loading acquires locks.
            serve(sockets, 3, 10);

            assertThat(serve(sockets, 3, 5_000)).isZero();
        }
    }

    @Test
    void noWakeIsLostAmongMoreWakersThanPipes() throws InterruptedException {
        try (SocketWait sockets = SocketWait.open()) {
            serve(sockets, 16, 1_000);
        }
    }

    /** Serves blocking requests from several threads and returns how often the calling thread blocked on a monitor. */
    private static long serve(SocketWait sockets, int wakers, int times) throws InterruptedException {
        Queue<Semaphore> asking = new ConcurrentLinkedQueue<>();
        Runnable waker = () -> {
            Semaphore answered = new Semaphore(0);
            for (int i = 0; i < times; i++) {
                asking.add(answered);
                sockets.wake();
                answered.acquireUninterruptibly();
            }
        };
        List<Thread> threads = Stream.generate(
                        () -> Thread.ofPlatform().daemon().start(waker))
                .limit(wakers)
                .toList();
        long before = timesBlocked();
        for (int left = wakers * times; left > 0; left--) {
            while (asking.isEmpty()) {
                sockets.await(HOUR_NS);
                if (Thread.interrupted()) {
                    throw new InterruptedException("lost wakeup");
                }
            }
            asking.remove().release();
        }
        long blocked = timesBlocked() - before;
        for (Thread thread : threads) {
            thread.join();
        }
        return blocked;
    }

    private static long timesBlocked() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().threadId())
                .getBlockedCount();
    }
}
