package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.model.Point;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import io.grape.node.reference.ComparedCollection;
import io.grape.platform.JavaCommand;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares real nodes with a naive model under random requests. {@code -Dgrape.test.seed=N} selects other requests.
 * Requests continue during background events, so from the first of these a run also depends on timing.
 */
@Tag("dedicated")
class ReferenceModelSystemTest {

    private static final long SEED = Long.getLong("grape.test.seed", 1);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final CheckpointSettings CHECKPOINTS = TestSettings.checkpoints(20, 300, 5, 256);
    private static final int SHARDS = 8;
    private static final List<Integer> GROUPS = List.of(1, 2);

    /** Exceeds the number of deleted rows at which a store is compacted. */
    private static final int GARBAGE_ROWS = 17_000;

    @TempDir
    private Path directory;

    private TestNodes nodes;
    private List<Integer> nodeIds;
    private GrapeClient client;
    private List<ComparedCollection> collections;

    @Test
    void oneNodeMatchesModelAcrossRestartAndMigration() {
        run(1, () -> {
            steps(15);
            restart();
            migrate(0);
            compareReplicas();
        });
    }

    @Test
    @Tag("slow")
    void clusterMatchesModelAcrossEveryEvent() {
        run(3, () -> {
            for (Runnable event : List.<Runnable>of(
                    () -> migrate(0),
                    this::compact,
                    this::installSnapshots,
                    this::killLeader,
                    () -> migrate(0),
                    this::restart)) {
                steps(25);
                event.run();
                compareReplicas();
            }
            for (ComparedCollection collection : collections) {
                assertThat(collection.exercised())
                        .contains("Upsert", "Delete", "UpdateVectors", "DeleteVectors", "Increment", "Append")
                        .contains("SetPayload", "OverwritePayload", "DeletePayload", "ClearPayload", "IfVersion")
                        .contains("UNKNOWN_POINT", "VERSION_MISMATCH", "PAYLOAD_CONFLICT", "bad input")
                        .contains("schema change", "DENSE search", "SPARSE search", "MULTI search");
            }
        });
    }

    private void run(int nodeCount, Runnable scenario) {
        nodeIds = IntStream.rangeClosed(1, nodeCount).boxed().toList();
        try (TestNodes cluster = cluster(directory, TestNodes.freeEndpoints(nodeCount))) {
            nodes = cluster;
            nodes.startAll();
            try (GrapeClient connected = nodes.connect(TIMEOUT)) {
                client = connected;
                collections = List.of(
                        new ComparedCollection(client, SEED, true), new ComparedCollection(client, ~SEED, false));
                compareReplicas();
                scenario.run();
                assertThat(collections.getFirst().exercised()).contains("index lookup", "facet");
                assertThat(collections.getLast().exercised()).doesNotContain("index lookup");
            }
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("failed with -Dgrape.test.seed=" + SEED, failure);
        }
    }

    private static TestNodes cluster(Path directory, List<String> endpoints) {
        return new TestNodes(
                directory,
                CHECKPOINTS,
                endpoints,
                TestSettings.groups(SHARDS, GROUPS.size()),
                OperationSettings.embedded());
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            collections.forEach(ComparedCollection::step);
        }
    }

    private void stepUntil(String event, BooleanSupplier happened) {
        Wait.until(event, () -> {
            steps(1);
            return happened.getAsBoolean();
        });
    }

    private void compareReplicas() {
        Wait.until(
                "the payload index",
                () -> collections.getFirst().real().describe().unindexedPayloads() == 0);
        for (int nodeId : nodeIds) {
            try (GrapeClient pinned = nodes.connectTo(nodeId)) {
                collections.forEach(collection -> collection.compareReplicas(pinned));
            }
        }
    }

    private void restart() {
        long term = status(1, 1).term();
        nodeIds.forEach(nodes::stop);
        nodes.startAll();
        stepUntil("a new term", () -> status(1, 1).term() > term);
    }

    private void migrate(int shard) {
        int destination = 3 - client.shards().table().groupOf(shard);
        collections.getFirst().incrementDuring(() -> client.shards().move(shard, destination));
        stepUntil("the cutover", () -> client.shards().table().groupOf(shard) == destination);
    }

    /** Compacts both collections on every replica of group 1. */
    private void compact() {
        List<File> stores = nodeIds.stream()
                .flatMap(nodeId -> Stream.of(nodes.directoryOf(nodeId)
                        .resolve("collections/1")
                        .toFile()
                        .listFiles()))
                .toList();
        assertThat(stores).hasSizeGreaterThanOrEqualTo(nodeIds.size() * collections.size());
        ShardTable table = client.shards().table();
        for (ComparedCollection collection : collections) {
            int collectionId = collection.real().info().id();
            long[] ids = LongStream.iterate(1_000, id -> id + 1)
                    .filter(id -> table.groupOf(table.shardOf(collectionId, 0, id)) == 1)
                    .limit(GARBAGE_ROWS)
                    .toArray();
            collection.real().upsert(LongStream.of(ids).mapToObj(Point::of).toList());
            collection.real().update(Update.delete(Selector.ids(ids)));
        }
        stepUntil("the replacement of " + stores, () -> stores.stream().noneMatch(File::exists));
        assertThat(stores)
                .anySatisfy(store -> assertThat(store.getParentFile().list()).anyMatch(name -> name.contains("~")));
    }

    private void installSnapshots() {
        nodes.stop(3);
        for (int group : GROUPS) {
            long target = status(1, group).lastIndex() + 4L * CHECKPOINTS.entries();
            stepUntil("several checkpoints", () -> status(1, group).appliedIndex() > target);
        }
        nodes.start(3);
        for (int group : GROUPS) {
            stepUntil(
                    "a snapshot of group " + group,
                    () -> TestNodes.checkpointCounters(nodes.node(3), group).get(CheckpointCounter.INSTALLED) > 0);
        }
    }

    /** Moves node 1 to a process of its own, and kills that while it leads group 1 and a write is in flight. */
    private void killLeader() {
        nodes.stop(1);
        Process process = startProcess();
        try {
            assertThat(status(1, 1).processId()).isEqualTo(process.pid());
            Wait.until("node 1 to lead", () -> {
                steps(10);
                int leader = status(1, 1).leaderNodeId();
                if (leader > 1) {
                    nodes.stop(leader);
                    steps(1);
                    nodes.start(leader);
                }
                return leader == 1;
            });
            collections.getFirst().incrementDuring(process::destroyForcibly);
        } finally {
            process.destroyForcibly().onExit().join();
        }
        stepUntil("another leader", () -> status(2, 1).leaderNodeId() > 1);
        nodes.start(1);
    }

    private Process startProcess() {
        List<String> command = new ArrayList<>(
                JavaCommand.of(NodeProcess.class.getName(), List.of("-Xmx512m", "-XX:TieredStopAtLevel=1")));
        command.add(directory.toString());
        command.addAll(nodes.endpoints());
        try {
            return new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private NodeStatus status(int nodeId, int group) {
        return client.node(nodeId).statusAsync(group).join();
    }

    /** Runs node 1 until the test's process exits. The arguments are the directory and the endpoints. */
    static final class NodeProcess {

        private NodeProcess() {}

        public static void main(String[] arguments) throws IOException {
            try (TestNodes nodes =
                    cluster(Path.of(arguments[0]), List.of(arguments).subList(1, arguments.length))) {
                nodes.start(1);
                System.in.readAllBytes();
            }
        }
    }
}
