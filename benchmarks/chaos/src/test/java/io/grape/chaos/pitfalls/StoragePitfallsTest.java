package io.grape.chaos.pitfalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CreateCollectionEncoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.TimeAdvanceEncoder;
import io.grape.common.FaultException;
import io.grape.common.FaultException.Severity;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalCounter;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.simulation.world.VirtualDisk;
import io.grape.store.request.Replies;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the journal and state machine against bugs known from other systems. {@link InjectedStorageBugsScenario}
 * finds each test by the pitfall number in its name.
 */
@Tag("extended")
class StoragePitfallsTest {
    private static final int SEGMENT_BYTES = 4096;
    private static final short COMMAND = EntryType.COMMAND.value();

    private final VirtualDisk disk = new VirtualDisk(1 << 20, new SplittableRandom(1));
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[400]);
    private final List<String> replies = new ArrayList<>();

    private Journal openJournal() {
        return Journal.openThreadless(
                JournalConfig.defaults(Path.of("journal"), 1, 0)
                        .withSizes(SEGMENT_BYTES, 2048, 512)
                        .withMinFreeAndSalt(0, 77),
                disk);
    }

    private void append(Journal journal) {
        GroupLog log = journal.group(1);
        log.append(log.lastIndex() + 1, 1, COMMAND, payload, 0, payload.capacity());
        journal.flush();
    }

    @Test
    void pitfall27FailedSyncIsNeverRetried() {
        Journal journal = openJournal();
        append(journal);
        disk.failNextSync();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(journal::sync)
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.severity()).isEqualTo(Severity.FAIL_NODE));
        }
        assertThat(journal.syncedPosition())
                .as("synced position must exclude data that the OS may have dropped")
                .isLessThan(journal.writtenPosition());
    }

    @Test
    void pitfall29FullDiskIsDetectedAtSegmentAllocation() {
        Journal journal = openJournal();
        disk.setFull(true);
        List<FaultException> failures = new ArrayList<>();
        for (int i = 0; i < 4 * SEGMENT_BYTES / payload.capacity() && failures.isEmpty(); i++) {
            try {
                append(journal);
            } catch (FaultException e) {
                failures.add(e);
            }
        }
        assertThat(failures).hasSize(1);
        assertThat(failures.getFirst().severity()).isEqualTo(Severity.RETRY);
        assertThat(failures.getFirst().code()).isEqualTo(ErrorCode.STORAGE_FULL);
        journal.sync();
        disk.setFull(false);
        journal.maintain();
        journal.flush();
        assertThat(journal.hasStaged()).isFalse();
    }

    @Test
    void pitfall30RecoveryIgnoresStaleDataInRecycledSegment() {
        Journal journal = openJournal();
        GroupLog log = journal.group(1);
        for (int i = 0; i < 100; i++) {
            append(journal);
            // Later batches record this sync, so recovery would treat even a stale batch as evidence of synced data.
            journal.sync();
            log.hardState(1, 1, log.lastIndex());
            log.appliedThrough(log.lastIndex());
            log.compactTo(log.lastIndex() - 1, 1);
            journal.flush();
            journal.sync();
            journal.maintain();
        }
        assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isGreaterThan(10);
        disk.kill();
        GroupLog recovered = openJournal().group(1);
        assertThat(recovered.firstIndex()).isEqualTo(log.firstIndex());
        assertThat(recovered.lastIndex()).isEqualTo(100);
    }

    @Test
    void pitfall32DuplicateCommandIsAppliedOnceAndReturnsOriginalResult() {
        StateMachine machine = newStateMachine();
        createCollection(machine, 1, 1, "a", 2);
        createCollection(machine, 2, 1, "a", 2);
        assertThat(replies).containsExactly("1 at 1", "1 at 1 again");
    }

    @Test
    void pitfall35ReplicaStateIsIndependentOfLocalTime() {
        StateMachine first = newStateMachine();
        StateMachine second = newStateMachine();
        for (StateMachine machine : List.of(first, second)) {
            createCollection(machine, 1, 1, "a", 2);
            TimeAdvanceEncoder advance = new TimeAdvanceEncoder();
            advance.wrapAndApplyHeader(payload, 0, new MessageHeaderEncoder())
                    .elapsedMs(1000)
                    .expiryMs(60_000);
            machine.apply(2, COMMAND, payload, 0, MessageHeaderEncoder.ENCODED_LENGTH + advance.encodedLength());
            createCollection(machine, 3, 2, "b", 3);
        }
        assertThat(hash(first)).isEqualTo(hash(second));
    }

    @Test
    void pitfall37UnknownCommandStopsReplica() {
        StateMachine machine = newStateMachine();
        new MessageHeaderEncoder().wrap(payload, 0).templateId(9999).blockLength(0);
        assertThatThrownBy(() -> machine.apply(1, COMMAND, payload, 0, MessageHeaderEncoder.ENCODED_LENGTH))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("entry 1 contains unknown command 9999");
    }

    private StateMachine newStateMachine() {
        Replies recorder = new Replies() {
            @Override
            public void written(long session, long correlation, long index, int changed, boolean duplicate) {
                replies.add(changed + " at " + index + (duplicate ? " again" : ""));
            }

            @Override
            public void rejected(long session, long correlation, ErrorCode code) {
                replies.add(code.name());
            }
        };
        return new MetadataStateMachine(
                new ClusterState(new ShardRouter(InitialShardTable.of(16, 1, List.of(0)))),
                recorder,
                new StateLimits(10, 10));
    }

    private void createCollection(StateMachine machine, long index, long sequence, String name, int dimension) {
        CreateCollectionEncoder create = new CreateCollectionEncoder();
        create.wrapAndApplyHeader(payload, 0, new MessageHeaderEncoder())
                .sessionId(1)
                .correlationId(sequence)
                .clientId(7)
                .sequence(sequence)
                .acknowledgedThrough(0)
                .mustBeNew(BooleanType.FALSE)
                .knownIndex(0)
                .name(name)
                .schema(CatalogCodec.encodeSchema(CollectionSchema.of(dimension, Metric.DOT)));
        machine.apply(index, COMMAND, payload, 0, MessageHeaderEncoder.ENCODED_LENGTH + create.encodedLength());
    }

    private static long hash(StateMachine machine) {
        return machine.sample().hash();
    }
}
