package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.collection.WriteResult;
import io.grape.platform.testing.Wait;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class IdleClientScenario extends ClientFixture {
    /** An active polling thread parks thousands of times per second. A slow machine can only lower that rate. */
    @Test
    void idleClientPollsLessOftenAndWakesForNextRequest() {
        startNodes(1);
        cluster.script = FakeNode::acknowledge;
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            Wait.until("the polling thread is idle", () -> {
                long before = parkCount();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
                long recentParks = parkCount() - before;
                return recentParks > 0 && recentParks < 10;
            });

            WriteResult result = client.bulk().upsert(WORDS, batch(1));

            assertThat(result.positions()).hasSize(1);
        }
    }

    private static long parkCount() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().equals("grape-client"))
                .mapToLong(ThreadInfo::getWaitedCount)
                .sum();
    }
}
