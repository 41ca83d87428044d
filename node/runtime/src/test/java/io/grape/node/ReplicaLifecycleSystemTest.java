package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.sbe.EntryType;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.OperationSettings;
import io.grape.node.config.PlacementSettings;
import io.grape.platform.testing.Wait;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.store.group.HostedGroups;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves and wipes replicas in a running cluster. */
@Tag("extended")
class ReplicaLifecycleSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int GROUP = 1;
    private static final int POINTS = 200;

    @TempDir
    private Path directory;

    @Test
    void movedReplicaFreesItsDiskUnderSearchesAndCanReturn() throws IOException {
        try (TestNodes nodes = start(2, 1);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points = load(client);
            Wait.until("one replica", () -> members(client).size() == 1);
            for (int move = 0; move < 2; move++) {
                int from = members(client).getFirst();
                client.admin().moveReplica(GROUP, from, 3 - from);
                Wait.until("the deletion", () -> {
                    assertThat(client.collection(points)
                                    .query(QueryRequest.nearest(0).limit(POINTS))
                                    .hits())
                            .hasSize(POINTS);
                    return !Files.exists(nodes.directoryOf(from).resolve("checkpoints/1"))
                            && members(client).equals(List.of(3 - from));
                });
                assertThat(nodes.directoryOf(from).resolve("collections/1")).doesNotExist();
            }
            int empty = 3 - members(client).getFirst();
            nodes.stop(empty);
            // Imitates a crash between the deletion of the manifests and that of the stores.
            Path manifests = Files.createDirectories(nodes.directoryOf(empty).resolve("checkpoints/1"));
            Path store = Files.createDirectories(nodes.directoryOf(empty).resolve("collections/1/1@200"));
            nodes.start(empty);
            Wait.until("the repeated deletion", () -> !Files.exists(manifests));
            assertThat(store).doesNotExist();
            assertOnlyCopyIsNotDiscarded(nodes, 3 - empty);
        }
    }

    @Test
    @Tag("slow")
    void onlyCopyIsNotDiscardedWhileItsMoveIsPending() throws IOException {
        try (TestNodes nodes = start(3, 1);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            load(client);
            Wait.until("one replica", () -> members(client).size() == 1);
            int from = members(client).getFirst();
            int to = from % 3 + 1;
            nodes.stop(to);
            client.admin().moveReplica(GROUP, from, to);
            // The metadata group applies the move before this collection.
            client.createCollection("later", 1, Metric.DOT);
            Wait.until("the metadata", () -> client.node(from).listCollections().size() == 2);
            assertOnlyCopyIsNotDiscarded(nodes, from);
        }
    }

    @Test
    @Tag("slow")
    void corruptJournalWithTheOnlyCopyIsRebuiltIfCheckpointsCoverIt() throws IOException {
        try (TestNodes nodes = start(3, 1);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            load(client);
            Wait.until("one replica", () -> members(client).size() == 1);
            int owner = members(client).getFirst();
            JournalConfig config = nodes.node(owner).replicas().journalOf(GROUP).config();
            nodes.stop(owner);
            // Imitates a crash, which leaves entries that no checkpoint covers.
            appendEntry(config, GROUP, new byte[0]);
            Path segment = config.directory().resolve("00000000.journal");
            byte[] bytes = Files.readAllBytes(segment);
            bytes[1_000] ^= 1;
            Files.write(segment, bytes);
            nodes.start(owner);
            assertThat(client.fixedCollection("points").count().points()).isEqualTo(POINTS);
        }
    }

    @Test
    @Tag("slow")
    void corruptLastEntryOfTheOnlyCopyIsNotSilentlyDropped() throws IOException {
        try (TestNodes nodes = start(3, 1);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            load(client);
            Wait.until("one replica", () -> members(client).size() == 1);
            int owner = members(client).getFirst();
            JournalConfig config = nodes.node(owner).replicas().journalOf(GROUP).config();
            nodes.stop(owner);
            String lastEntry = "the last entry of its group";
            appendEntry(config, GROUP, lastEntry.getBytes(StandardCharsets.US_ASCII));
            // A later batch shows that the entry was synced, but nothing about its group.
            appendEntry(config, HostedGroups.METADATA, new byte[0]);
            Path segment = config.directory().resolve("00000000.journal");
            byte[] bytes = Files.readAllBytes(segment);
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(lastEntry)] ^= 1;
            Files.write(segment, bytes);

            assertThatThrownBy(() -> nodes.start(owner)).hasMessageContaining("holds the only copy");
            // A higher replica count in the configuration creates no copies, so the journal is not set aside either.
            nodes.setGroups(groups(3));
            assertThatThrownBy(() -> nodes.start(owner)).hasMessageContaining("holds the only copy");
            assertThat(nodes.directoryOf(owner)).isDirectoryNotContaining("glob:**/damaged*");
            assertThat(segment).hasBinaryContent(bytes);
        }
    }

    @Test
    void wipedMemberIsReadyOnlyWithItsDataAndVotesAgain() {
        try (TestNodes nodes = start(3, 3);
                GrapeClient client = nodes.connect(TIMEOUT)) {
            CollectionInfo points = load(client);
            Wait.until("readiness", () -> isReady(nodes, 3));
            nodes.stop(3);
            IoUtil.delete(nodes.directoryOf(3).toFile(), false);
            nodes.start(3);
            Wait.until("the repair", () -> isReady(nodes, 3));
            assertThat(client.node(3).statusAsync(GROUP).join().points()).isEqualTo(POINTS);

            nodes.stop(1);
            client.bulk().upsert(points, new PointBatch(1).add(POINTS, new float[] {0}));
            client.createCollection("more", 1, Metric.DOT);
            assertThat(client.collection(points).count().points()).isEqualTo(POINTS + 1);
        }
    }

    private static void appendEntry(JournalConfig config, int groupId, byte[] payload) {
        try (Journal journal = Journal.open(config)) {
            GroupLog log = journal.group(groupId);
            log.append(
                    log.lastIndex() + 1,
                    log.hardState().term(),
                    EntryType.NO_OP.value(),
                    new UnsafeBuffer(payload),
                    0,
                    payload.length);
            journal.flush();
        }
    }

    private static void assertOnlyCopyIsNotDiscarded(TestNodes nodes, int nodeId) throws IOException {
        // With a complete log, the node rightly replays it instead of refusing to start.
        GroupLog log = nodes.node(nodeId).replicas().journalOf(GROUP).group(GROUP);
        Wait.until("the compaction of the log", () -> log.firstIndex() > 1);
        nodes.stop(nodeId);
        List<Path> manifests;
        try (Stream<Path> files = Files.list(nodes.directoryOf(nodeId).resolve("checkpoints/1"))) {
            manifests = files.filter(Files::isRegularFile).toList();
        }
        for (Path manifest : manifests) {
            byte[] bytes = Files.readAllBytes(manifest);
            bytes[bytes.length / 2] ^= 1;
            Files.write(manifest, bytes);
        }
        assertThatThrownBy(() -> nodes.start(nodeId)).hasMessageContaining("No files were changed");
        assertThat(manifests).allMatch(Files::exists);
    }

    private TestNodes start(int count, int replicas) {
        var nodes = new TestNodes(
                directory,
                TestSettings.checkpoints(16, 1, 0, 256),
                count,
                groups(replicas),
                OperationSettings.embedded());
        nodes.startAll();
        return nodes;
    }

    private static GroupSettings groups(int replicas) {
        return TestSettings.groups(2, 1, new PlacementSettings(replicas, 0, "", 1, false));
    }

    private static CollectionInfo load(GrapeClient client) {
        CollectionInfo points =
                client.createCollection("points", 1, Metric.EUCLIDEAN).info();
        for (int id = 0; id < POINTS; id++) {
            client.bulk().upsert(points, new PointBatch(1).add(id, new float[] {id}));
        }
        return points;
    }

    private static List<Integer> members(GrapeClient client) {
        return client.shards().table().groups().get(GROUP).members();
    }

    private static boolean isReady(TestNodes nodes, int nodeId) {
        return nodes.node(nodeId).statusPages().get("/readyz", "").body().contains("\"ok\"");
    }
}
