package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.WriteResult;
import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.config.HttpSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.OperationSettings;
import io.grape.node.config.SecuritySettings;
import io.grape.node.config.ThreadSettings;
import io.grape.platform.testing.Wait;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalInspector;
import io.grape.server.TestPorts;
import io.grape.shards.planner.PlannerLimits;
import io.grape.store.storage.CollectionStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages one node of three at a time. Node 0 founded the cluster alone, so its configuration names no peer. */
@Tag("extended")
class SelfRepairSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int GROUP = 1;
    private static final List<MemberConfig> MEMBERS = new ArrayList<>();
    private static final Map<Integer, GrapeNode> NODES = new TreeMap<>();

    @TempDir
    private static Path directory;

    private static GrapeClient client;
    private static CollectionInfo points;
    private static long count;

    @BeforeAll
    static void startCluster() {
        IntStream.range(0, 3).forEach(id -> MEMBERS.add(new MemberConfig(id, "localhost:" + TestPorts.free(), id > 0)));
        start(0);
        client = GrapeClient.connect(ClientConfig.builder()
                .endpoint(MEMBERS.getFirst().endpoint())
                .requestTimeout(TIMEOUT)
                .build());
        points = client.createCollection("points", 4, Metric.EUCLIDEAN).info();
        write(200);
        for (int id = 1; id < 3; id++) {
            client.admin().addNode(id, MEMBERS.get(id).endpoint());
            start(id);
        }
        assertRepaired();
    }

    @AfterAll
    static void stopCluster() {
        CloseHelper.close(client);
        CloseHelper.closeAll(NODES.values());
    }

    @Test
    void founderWithUnusableJournalRejoins() throws IOException {
        NODES.get(0).close();
        List<Path> segments = files(0, "journal");
        for (Path segment : segments) {
            flip(segment, 3);
        }
        start(0);
        assertRepaired();
        assertThat(home(0)).isDirectoryContaining("glob:**/damaged-*");
    }

    @Test
    @Tag("slow")
    void nodeWithoutJournalRejoins() {
        NODES.get(1).close();
        IoUtil.delete(home(1).resolve("journal").toFile(), false);
        start(1);
        assertRepaired();
        assertThat(home(1).resolve("node.identity")).content().contains("rejoined");
    }

    @Test
    @Tag("slow")
    void founderWithoutManifestsLearnsTheAddressesOfItsPeers() throws IOException {
        NODES.get(0).close();
        for (Path manifest : files(0, "checkpoints/0/")) {
            flip(manifest, 8);
        }
        start(0);
        assertRepaired();
    }

    @ParameterizedTest(name = "leader: {0}")
    @ValueSource(booleans = {true, false})
    void replicaInTheMinorityOfDigestsIsRebuilt(boolean isLeader) {
        double mismatchesBefore = digestMismatches();
        LocalReplicas.Replica diverged = replicaWithRole(isLeader);
        // No write is in progress, so this thread can act as a faulty apply thread. All checksums stay valid.
        CollectionStore store = Objects.requireNonNull(
                        diverged.hosted().state().stores().collections().byIdIncludingDropped(points.id()))
                .store();
        assertThat(store.delete(0, 7)).isTrue();
        store.publish();
        write(1);
        Wait.until("the quarantine", diverged.hosted()::isQuarantined);
        assertThat(diverged.hosted().state().quarantine().reason()).contains("differ from those of a majority");
        assertRepaired();
        assertThat(digestMismatches())
                .as("the alert's counter after the rebuild")
                .isGreaterThan(mismatchesBefore);
    }

    @Test
    @Tag("slow")
    void journalsOfAllRunningNodesAreRepaired() throws IOException {
        for (int id : NODES.keySet()) {
            for (Path segment : files(id, "journal")) {
                flip(segment, 130);
            }
        }
        for (GrapeNode node : NODES.values()) {
            for (int group = 0; group <= GROUP; group++) {
                Journal journal = node.replicas().journalOf(group);
                Wait.until("an intact journal", () -> isHealthy(journal));
            }
        }
        CloseHelper.closeAll(NODES.values());
        IntStream.range(0, 3).forEach(SelfRepairSystemTest::start);
        assertRepaired();
    }

    private static void assertRepaired() {
        write(1);
        Wait.until(
                "three voters",
                () -> NODES.values().stream().allMatch(SelfRepairSystemTest::isReady)
                        && hasThreeVoters(client.admin().placement()));
        Consistency current = Consistency.atLeast(write(1).positions());
        for (int id : NODES.keySet()) {
            assertThat(client.collection(points)
                            .onNode(id)
                            .withConsistency(current)
                            .retrieve(RetrieveRequest.of(
                                            LongStream.range(0, count).toArray())
                                    .withVectors(VectorSelector.ALL)))
                    .hasSize((int) count)
                    .allMatch(point ->
                            Arrays.equals(point.vector(), vector(point.id().number())));
        }
    }

    /** The placement is also settled before the controller has planned a replica for a new node. */
    private static boolean hasThreeVoters(ReplicaPlacement placement) {
        return placement.isSettled()
                && placement.groups().stream()
                        .allMatch(group -> group.replicas().size() == 3);
    }

    private static boolean isHealthy(Journal journal) {
        try {
            return JournalInspector.inspect(journal.config().directory()).isHealthy();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private static boolean isReady(GrapeNode node) {
        return node.statusPages().get("/readyz", "").body().contains("\"ok\"");
    }

    private static LocalReplicas.Replica replicaWithRole(boolean isLeader) {
        List<LocalReplicas.Replica> found = new ArrayList<>();
        Wait.until("a replica in the role", () -> {
            NODES.values().stream()
                    .map(node -> node.replicas().get(GROUP))
                    .filter(replica -> replica.hosted().status().isLeader() == isLeader)
                    .forEach(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    private static double digestMismatches() {
        return NODES.values().stream()
                .flatMap(node -> node.statusPages().get("/metrics", "").body().lines())
                .filter(line -> line.startsWith("grape_digest_mismatches_total "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ")[1]))
                .sum();
    }

    private static WriteResult write(int more) {
        PointBatch batch = new PointBatch(4);
        for (int i = 0; i < more; i++, count++) {
            batch.add(count, vector(count));
        }
        return client.bulk().upsert(points, batch);
    }

    private static float[] vector(long id) {
        return new float[] {id, id % 7, id % 13, 1};
    }

    private static Path home(int id) {
        return directory.resolve("n" + id);
    }

    private static List<Path> files(int id, String part) throws IOException {
        try (Stream<Path> files = Files.walk(home(id).resolve(part))) {
            return files.filter(file -> Files.isRegularFile(file) && !file.endsWith("synced"))
                    .toList();
        }
    }

    private static void flip(Path path, long offset) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            int value = file.read();
            file.seek(offset);
            file.write(value ^ 4);
        }
    }

    private static void start(int id) {
        NodeConfig defaults = NodeConfig.single(home(id), 9);
        NODES.put(
                id,
                GrapeNode.launch(new NodeConfig(
                        id,
                        MEMBERS.subList(0, id + 1),
                        home(id),
                        defaults.syncPolicy(),
                        defaults.timing(),
                        TestSettings.journal(16, 1, TestSettings.checkpoints(1_000, 300, 0, 256)),
                        defaults.aeron(),
                        defaults.limits(),
                        TestSettings.groups(2, 1),
                        defaults.index(),
                        new OperationSettings(
                                HttpSettings.disabled(),
                                SecuritySettings.none(),
                                new BalanceSettings(false, 64, 1, PlannerLimits.DEFAULT),
                                ThreadSettings.embedded(),
                                8,
                                0,
                                List.of()))));
    }
}
