package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class RestingClientScenario extends ClientFixture {
    /** An active polling thread parks thousands of times per second. A slow machine can only lower that rate. */
    @Test
    void aClientThatAsksNothingComesToRestAndIsAnsweredAfterIt() {
        startNodes(1);
        cluster.script = FakeNode::acknowledge;
        try (GrapeClient client = GrapeClient.connect(patient().build())) {
            Polling.until("the polling thread is idle", () -> {
                long before = parks();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
                long since = parks() - before;
                return since > 0 && since < 10;
            });

            WriteResult written = client.upsert(WORDS, batch(1));

            assertThat(written.positions()).hasSize(1);
        }
    }

    private static long parks() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().equals("grape-client"))
                .mapToLong(ThreadInfo::getWaitedCount)
                .sum();
    }
}
