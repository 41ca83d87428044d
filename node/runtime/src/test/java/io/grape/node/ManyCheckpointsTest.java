package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.schema.Metric;
import io.grape.store.config.NodeLimits;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests resource use at shutdown, when all groups checkpoint at the same time. */
@Tag("extended")
class ManyCheckpointsTest {
    private static final int GROUPS = 32;
    private static final int POINTS = 500;

    /** A low in-flight limit, because each group reserves that much of its share of the budget. */
    private static final NodeLimits LIMITS =
            new NodeLimits(128 << 10, 1024, 1024, 1024, 16, 64, 4, 256 << 10, 8L << 30, 32L << 30, 0, 86_400, 10);

    @Test
    void checkpointsShareThreadsAndBuffersAcrossGroups(@TempDir Path directory) {
        TestNode testNode = new TestNode(directory, 64, GROUPS, LIMITS);
        CollectionInfo points;
        long threadsBefore;
        long directMibBefore;
        try (GrapeNode _ = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            points = client.createCollection("points", 1, Metric.EUCLIDEAN).info();
            PointBatch batch = new PointBatch(1);
            for (int id = 0; id < POINTS; id++) {
                batch.add(id, new float[] {id});
            }
            assertThat(client.bulk().upsert(points, batch).positions()).hasSize(GROUPS);
            threadsBefore = startedThreads();
            directMibBefore = directMib();
        }

        SoftAssertions.assertSoftly(softly -> {
            softly.assertThat(startedThreads() - threadsBefore).as("threads").isLessThan(GROUPS / 2);
            softly.assertThat(directMib() - directMibBefore).as("MiB").isLessThan(GROUPS / 2);
        });
        try (GrapeNode _ = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            assertThat(client.collection(points).count().points()).isEqualTo(POINTS);
        }
    }

    private static long startedThreads() {
        return ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
    }

    private static long directMib() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(pool -> pool.getMemoryUsed() >> 20)
                .sum();
    }
}
