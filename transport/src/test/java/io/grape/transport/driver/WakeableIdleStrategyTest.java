package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WakeableIdleStrategyTest {
    private static final long FOREVER_NS = TimeUnit.HOURS.toNanos(1);

    @Test
    void parkedThreadSeesWorkPublishedBeforeWake() throws InterruptedException {
        WakeableIdleStrategy consumer = new WakeableIdleStrategy(IdleMode.BACKOFF, FOREVER_NS);
        WakeableIdleStrategy producer = new WakeableIdleStrategy(IdleMode.BACKOFF, FOREVER_NS);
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

    @Test
    void wakeupIsNotLostToThePaddingAtTheEndOfATerm() {
        WakeableIdleStrategy idle = new WakeableIdleStrategy(IdleMode.BACKOFF, FOREVER_NS);
        // The parks have their full length only after some work.
        idle.idle(0);
        idle.idle(1);
        Queue<Integer> fragmentsPerPoll = new ConcurrentLinkedQueue<>();
        Thread reader = Thread.ofPlatform().daemon().start(() -> {
            while (!Integer.valueOf(1).equals(fragmentsPerPoll.poll())) {
                idle.idle(0);
            }
        });
        Wait.until("the reader parks", () -> reader.getState() == Thread.State.TIMED_WAITING);

        fragmentsPerPoll.addAll(List.of(0, 1));
        idle.wake();

        Wait.until("the message after the padding is read", () -> !reader.isAlive());
    }

    @Test
    void wakeConditionIsEvaluatedOnlyForIdleTarget() {
        WakeableIdleStrategy busy = new WakeableIdleStrategy(IdleMode.BACKOFF, WakeableIdleStrategy.SIGNALLED_PARK_NS);
        WakeableIdleStrategy producer =
                new WakeableIdleStrategy(IdleMode.BACKOFF, WakeableIdleStrategy.SIGNALLED_PARK_NS);
        AtomicBoolean conditionEvaluated = new AtomicBoolean();
        producer.addWakeTarget(busy, () -> {
            conditionEvaluated.set(true);
            return true;
        });

        producer.idle(1);
        assertThat(conditionEvaluated).isFalse();

        busy.idle(0);
        producer.idle(1);
        assertThat(conditionEvaluated).isTrue();

        busy.idle(1);
        conditionEvaluated.set(false);
        producer.idle(1);
        assertThat(conditionEvaluated).isFalse();
    }

    @Test
    void workOrAWakeupEndsTheQuietState() {
        WakeableIdleStrategy idle = WakeableIdleStrategy.backingOff(FOREVER_NS, FOREVER_NS);
        idle.enableQuietParks(FOREVER_NS);
        for (Runnable activity : List.<Runnable>of(idle::wake, () -> idle.idle(1))) {
            while (!idle.isQuiet()) {
                // Ends the park like a timeout.
                LockSupport.unpark(Thread.currentThread());
                idle.idle(0);
            }
            activity.run();
            assertThat(idle.isQuiet()).isFalse();
        }
    }

    @Test
    void pollingResumesWithoutAnInterveningBusyCycle() {
        WakeableIdleStrategy idle = new WakeableIdleStrategy(IdleMode.BACKOFF, WakeableIdleStrategy.SIGNALLED_PARK_NS);
        AtomicInteger deepParks = new AtomicInteger();
        idle.enableDeepIdle(FOREVER_NS, () -> deepParks.incrementAndGet() > 1);
        idle.requirePollingWhen(() -> deepParks.get() > 0);

        while (deepParks.get() < 5) {
            idle.idle(0);
        }
    }

    @Test
    void yieldModeIsNeverWoken() {
        WakeableIdleStrategy spinning = new WakeableIdleStrategy(IdleMode.YIELD, FOREVER_NS);
        WakeableIdleStrategy producer = new WakeableIdleStrategy(IdleMode.YIELD, FOREVER_NS);
        AtomicBoolean conditionEvaluated = new AtomicBoolean();
        producer.addWakeTarget(spinning, () -> conditionEvaluated.getAndSet(true));

        spinning.idle(0);
        producer.idle(1);
        spinning.reset();
        spinning.wake();

        assertThat(conditionEvaluated).isFalse();
        assertThat(spinning.alias()).isEqualTo("wakeable");
    }

    @Test
    void deepIdleThreadSeesWorkPublishedBeforeWake() throws InterruptedException {
        WakeableIdleStrategy consumer = new WakeableIdleStrategy(IdleMode.BACKOFF, TimeUnit.MILLISECONDS.toNanos(1));
        consumer.enableDeepIdle(FOREVER_NS);
        WakeableIdleStrategy producer = new WakeableIdleStrategy(IdleMode.BACKOFF, FOREVER_NS);
        producer.addWakeTarget(consumer);
        AtomicInteger produced = new AtomicInteger();
        AtomicInteger consumed = new AtomicInteger();
        Thread thread = new Thread(() -> {
            while (consumed.get() < 200) {
                int work = produced.get() - consumed.get();
                consumed.addAndGet(work);
                consumer.idle(work);
            }
        });
        thread.start();

        for (int i = 0; i < 200; i++) {
            if (i % 50 == 0) {
                // In deep idle, only a wakeup ends the park.
                while (thread.getState() != Thread.State.TIMED_WAITING) {
                    Thread.onSpinWait();
                }
            }
            produced.incrementAndGet();
            producer.idle(1);
            while (consumed.get() <= i) {
                Thread.onSpinWait();
            }
        }

        thread.join();
        assertThat(consumed).hasValue(200);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void doesNotEnterDeepIdleWhileConditionIsFalse() {
        WakeableIdleStrategy idle = new WakeableIdleStrategy(IdleMode.BACKOFF, WakeableIdleStrategy.SIGNALLED_PARK_NS);
        AtomicInteger evaluations = new AtomicInteger();
        idle.enableDeepIdle(FOREVER_NS, () -> evaluations.incrementAndGet() < 0);

        while (evaluations.get() < 3) {
            idle.idle(0);
        }
    }
}
