package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.sbe.EntryType;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.durability.snapshot.LogRetention;
import io.grape.durability.snapshot.SnapshotSendLimiter;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CorruptEntryTest {
    private static final String PAYLOAD = "not applied yet";

    @TempDir
    Path directory;

    @Test
    void corruptUnappliedEntryLeavesTheCheckpointValid() throws Exception {
        JournalConfig config = JournalConfig.defaults(directory.resolve("journal"), 1, 0)
                .withSizes(1 << 20, 1 << 19, 1 << 18)
                .withMinFreeAndSalt(0, 7);
        try (Journal journal = Journal.open(config)) {
            var payload = new UnsafeBuffer(PAYLOAD.getBytes(StandardCharsets.US_ASCII));
            journal.group(1).append(1, 1, EntryType.NO_OP.value(), payload, 0, 0);
            journal.group(1).append(2, 1, EntryType.NO_OP.value(), payload, 0, payload.capacity());
            journal.flush();
            applyAndStop(setup(journal), 1);
            Path segment = config.directory().resolve("00000000.journal");
            try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(PAYLOAD));
                file.write(0);
            }

            GroupCheckpoints.Setup setup = setup(journal);
            applyAndStop(setup, 2);

            assertThat(setup.machine().quarantine().reason()).contains("entry 2 of group 1");
            assertThat(StoredCheckpoints.newest(setup.directories()))
                    .map(Checkpoint::index)
                    .hasValue(1L);
        }
    }

    private static void applyAndStop(GroupCheckpoints.Setup setup, long commitIndex) throws Exception {
        try (GroupCheckpoints checkpoints = GroupCheckpoints.open(setup)) {
            var applied = new Sequence(checkpoints.snapshots().index());
            var apply = new ApplyAgent(
                    setup.log(), new Sequence(commitIndex), applied, checkpoints.applier(), ApplyAgent.Budget.of(8));
            Agent agent = checkpoints.wrapApplyAgent(apply, applied);
            agent.doWork();
            agent.onClose();
        }
    }

    private GroupCheckpoints.Setup setup(Journal journal) {
        return new GroupCheckpoints.Setup(
                new GroupDirectories(directory.resolve("checkpoints"), directory.resolve("collections")),
                TestMachines.data((_, _) -> new EmptyStore(), new CheckpointReplica.NoOpReplies(), 100, 8),
                (_, _) -> new EmptyStore(),
                journal,
                journal.group(1),
                Membership.ofVoters(List.of(1)),
                CheckpointCluster.checkpointEvery(100, 0),
                new CheckpointResources(
                        new SnapshotSendLimiter(1 << 20, 1),
                        new ClientPressure(),
                        LogRetention.Budget.of(DiskSpaceMonitor.UNLIMITED),
                        "test"),
                false,
                System::nanoTime,
                _ -> {},
                CheckpointStep.Listener.NONE,
                "test");
    }
}
