package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.snapshot.LogRetention;
import io.grape.durability.snapshot.SnapshotSendLimiter;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.capacity.DiskSpaceMonitor;
import org.junit.jupiter.api.Test;

class CheckpointResourcesTest {
    @Test
    void groupsTogetherVerifySixteenMibPerSecond() {
        try (var shared = new CheckpointResources(
                new SnapshotSendLimiter(1, 1),
                new ClientPressure(),
                LogRetention.Budget.of(DiskSpaceMonitor.UNLIMITED),
                "test")) {
            long[] resumeNs = new long[CheckpointResources.CONCURRENCY];
            int blocks = 0;
            for (int group = 0; resumeNs[group] < 10_000_000_000L; group = ++blocks % resumeNs.length) {
                resumeNs[group] += shared.verificationPauseNs(1 << 20, resumeNs[group]);
            }
            assertThat(blocks).isBetween(160, 170);
        }
    }
}
