package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.FaultException;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.snapshot.LogRetention;
import io.grape.durability.snapshot.SnapshotSendLimiter;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a replica whose log was destroyed by corruption is not mistaken for a new one. */
class MissingLogCheckTest {
    private static final int LOST = 1;
    private static final int OTHER = 2;
    private static final int NODE = 1;
    private static final String PAYLOAD = "the only record";

    @TempDir
    Path directory;

    @Test
    void voterWithDestroyedLogFailsToStart() throws IOException {
        writeAndCorrupt();
        try (Journal journal = Journal.openForRepair(config(), new PlatformFiles(), 0, _ -> {})) {
            assertThatThrownBy(() -> MissingLogCheck.check(setup(journal, LOST, List.of(1, 2, 3)), null, NODE))
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining("has no records of group 1")
                    .hasMessageContaining("move the data directory away");
            assertThatThrownBy(
                            () -> MissingLogCheck.check(setup(journal, LOST, List.of()), reported(List.of(1, 4)), NODE))
                    .isInstanceOf(FaultException.class);
            assertAccepted(journal, LOST, List.of(1, 2, 3), reported(List.of(2, 3)));
            assertAccepted(journal, LOST, List.of(), reported(List.of(2, 3), List.of(NODE)));
            assertAccepted(journal, LOST, List.of(), null);
            assertAccepted(journal, OTHER, List.of(1, 2, 3), null);
        }
    }

    @Test
    void newGroupStartsWithIntactJournal() {
        try (Journal journal = Journal.openForRepair(config(), new PlatformFiles(), 0, _ -> {})) {
            assertAccepted(journal, LOST, List.of(1, 2, 3), null);
        }
    }

    private void assertAccepted(
            Journal journal, int groupId, List<Integer> initialMembers, @Nullable GroupReplicas replicas) {
        assertThatCode(() -> MissingLogCheck.check(setup(journal, groupId, initialMembers), replicas, NODE))
                .doesNotThrowAnyException();
    }

    private static GroupReplicas reported(List<Integer> voters) {
        return reported(voters, List.of());
    }

    private static GroupReplicas reported(List<Integer> voters, List<Integer> learners) {
        return new GroupReplicas(
                LOST, 1, GroupPhase.SERVING, false, voters, 5, voters, learners, List.of(), List.of(), List.of());
    }

    /** Writes and corrupts the group's only batch. A second batch proves that the first was synced. */
    private void writeAndCorrupt() throws IOException {
        try (Journal journal = Journal.openForRepair(config(), new PlatformFiles(), 0, _ -> {})) {
            append(journal.group(LOST), PAYLOAD);
            journal.flush();
            journal.sync();
            append(journal.group(OTHER), "another");
            journal.flush();
            journal.sync();
        }
        try (Stream<Path> files = Files.list(directory.resolve("journal"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                corrupt(file);
            }
        }
    }

    private static void append(GroupLog log, String text) {
        UnsafeBuffer payload = new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
        log.append(1, 1, (short) 1, payload, 0, payload.capacity());
        log.hardState(1, NODE, 1);
    }

    private static void corrupt(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        int position = text.indexOf(PAYLOAD);
        if (position >= 0) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[] {'T'}), position);
            }
        }
    }

    private JournalConfig config() {
        return JournalConfig.defaults(directory.resolve("journal"), NODE, 0)
                .withSizes(1 << 20, 1 << 19, 1 << 18)
                .withMinFreeAndSalt(0, 7);
    }

    private GroupCheckpoints.Setup setup(Journal journal, int groupId, List<Integer> initialMembers) {
        return new GroupCheckpoints.Setup(
                new GroupDirectories(directory.resolve("checkpoints"), directory.resolve("collections")),
                TestMachines.data((_, _) -> new EmptyStore(), new CheckpointReplica.NoOpReplies(), 100, 8),
                (path, section) -> {
                    throw new AssertionError("no store should be opened");
                },
                journal,
                journal.group(groupId),
                Membership.ofVoters(initialMembers),
                CheckpointCluster.checkpointEvery(100, 0),
                new CheckpointResources(
                        new SnapshotSendLimiter(1 << 20, 1),
                        new ClientPressure(),
                        LogRetention.Budget.of(DiskSpaceMonitor.UNLIMITED),
                        "test"),
                true,
                System::nanoTime,
                thrown -> {},
                step -> {},
                "test");
    }
}
