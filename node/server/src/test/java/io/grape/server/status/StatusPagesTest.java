package io.grape.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.platform.Counters;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.server.IdleShardView;
import io.grape.server.metrics.GroupView;
import io.grape.server.session.TestSessions;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Health;
import io.grape.shards.health.ShardHealth;
import io.grape.shards.health.ShardView;
import io.grape.shards.load.ShardLoad;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StatusPagesTest {

    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final NodeHealth health = new NodeHealth(failure::get);
    private final AtomicReference<ShardView> shards = new AtomicReference<>();
    private final StatusPages pages = new StatusPages(1, health, new PrometheusRegistry(), shards::get);

    /** Reports one migration and two shards under load. */
    private static final class StubShardView extends IdleShardView {
        @Override
        public ShardTable table() {
            return ShardTable.of(16, new ShardGroup(1, 2, List.of(1, 2, 3)));
        }

        @Override
        public ShardHealth health(int shard, Health cluster) {
            return shard == 3 ? ShardHealth.SEALED : ShardHealth.OK;
        }

        private static ShardLoad shardLoad(int shard, double cpuNs) {
            ShardLoad.Rates rates = new ShardLoad.Rates(10, 20, 30, cpuNs);
            return new ShardLoad(shard, 1, rates, rates, 7, 2, 99);
        }

        @Override
        public ShardLoad load(int shard) {
            return shard == 4 ? shardLoad(4, 4) : ShardLoad.empty(shard, 1);
        }

        @Override
        public List<ShardLoad> busiest(int limit) {
            return List.of(shardLoad(3, 40), shardLoad(4, 4)).subList(0, Math.min(2, limit));
        }

        @Override
        public List<Migration> migrations() {
            return List.of(new Migration(9, 3, 1, 2, "seal", "running", 100, 5_000));
        }
    }

    @Test
    void startingNodeIsLiveButNotReady() {
        assertThat(get("/livez").status()).isEqualTo(200);
        assertThat(get("/startupz").status()).isEqualTo(503);
        StatusPages.Page ready = get("/readyz");
        assertThat(ready.status()).isEqualTo(503);
        assertThat(ready.body()).contains("\"reasons\":[\"the node is starting\"]");
        assertThat(get("/shards").status()).isEqualTo(503);
        assertThat(get("/cluster/health").body()).contains("\"health\":\"red\"");
    }

    @Test
    void scrapeAllocationIsBounded() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        get("/metrics");
        long before = threads.getTotalThreadAllocatedBytes();
        for (int i = 0; i < 10; i++) {
            assertThat(get("/metrics").status()).isEqualTo(200);
        }
        assertThat((threads.getTotalThreadAllocatedBytes() - before) / 10).isBetween(10_000L, 3_000_000L);
    }

    @Test
    void nodeIsNotReadyUntilItHasReplayedItsLog() {
        GroupStatus status = new GroupStatus();
        Statuses.lead(status, true, 2);
        Statuses.setCommitted(status, 50);
        AtomicLong applied = new AtomicLong(49);
        DataStateMachine state = TestMachines.data((_, _) -> new EmptyStore(), TestSessions.replies(1), 10, 10);
        health.markStarted(
                () -> List.of(new GroupView(1, status, applied::get, state, new Counters<>(CheckpointCounter.class))));

        assertThat(health.readinessFailures()).containsExactly("replaying the log of group 1");
        applied.set(50);
        Statuses.setCommitted(status, 60);
        assertThat(health.readinessFailures()).isEmpty();
    }

    @Test
    void probesReflectNodeLifecycle() {
        health.markStarted(List::of);
        assertThat(get("/readyz").status()).isEqualTo(200);
        assertThat(get("/startupz").status()).isEqualTo(200);
        health.markStopping();
        assertThat(get("/readyz").body()).contains("stopping");
        assertThat(get("/livez").status()).isEqualTo(200);
        failure.set(new IllegalStateException("disk"));
        assertThat(get("/livez").status()).isEqualTo(503);
    }

    @Test
    void reportsShardsMigrationsAndLoad() {
        health.markStarted(List::of);
        shards.set(new StubShardView());
        assertThat(get("/shards").body())
                .contains(
                        "\"epoch\":1",
                        "\"members\":[1,2,3]",
                        "{\"shard\":15,\"group\":1,\"epoch\":1,\"health\":\"ok\"}");
        assertThat(get("/shards/3").body()).isEqualTo("{\"shard\":3,\"group\":1,\"epoch\":1,\"health\":\"sealed\"}");
        assertThat(get("/shards/4").body())
                .contains("\"rows\":7,\"deletedRows\":2,\"bytes\":99", "\"fiveMinutes\":{\"readsPerSecond\":10.0");
        assertThat(get("/shards/16").status()).isEqualTo(404);
        assertThat(get("/shards/x").status()).isEqualTo(404);
        assertThat(get("/migrations").body()).contains("\"migration\":9", "\"phase\":\"seal\"");
        assertThat(pages.get("/metrics/shards", "top=1").body())
                .contains("\"shard\":3")
                .doesNotContain("\"shard\":4");
        assertThat(get("/metrics/shards").body()).contains("\"shard\":4");
        assertThat(get("/cluster/health").body()).contains("\"health\":\"green\"");
    }

    @Test
    void metricsAreServedInPrometheusFormat() {
        StatusPages.Page metrics = get("/metrics");
        assertThat(metrics.status()).isEqualTo(200);
        assertThat(metrics.contentType()).startsWith("text/plain");
    }

    @Test
    void unknownPageIsNotFound() {
        assertThat(get("/metrics/other").status()).isEqualTo(404);
    }

    private StatusPages.Page get(String path) {
        return pages.get(path, "");
    }
}
