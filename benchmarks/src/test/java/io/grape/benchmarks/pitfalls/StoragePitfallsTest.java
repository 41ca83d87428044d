package io.grape.benchmarks.pitfalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import io.grape.codecs.FaultException.Severity;
import io.grape.codecs.sbe.CreateCollectionEncoder;
import io.grape.codecs.sbe.ElementType;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.Metric;
import io.grape.codecs.sbe.TimeAdvanceEncoder;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.simulation.world.VirtualDisk;
import io.grape.store.state.NoStore;
import io.grape.store.state.Replies;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StateSample;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Tests the journal and state machine against bugs known from other systems. {@link InjectedStorageBugsScenario}
 * finds each test by the pitfall number in its name.
 */
class StoragePitfallsTest {
    private static final int SEGMENT_BYTES = 4096;
    private static final short COMMAND = EntryType.COMMAND.value();

    private final VirtualDisk disk = new VirtualDisk(1 << 20, new SplittableRandom(1));
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[400]);
    private final List<String> replies = new ArrayList<>();

    private Journal open() {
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
    void pitfall27AFailedForceIsNeverTriedAgain() {
        Journal journal = open();
        append(journal);
        disk.failNextForce();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(journal::force)
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.severity()).isEqualTo(Severity.FAIL_NODE));
        }
        assertThat(journal.forcedPosition())
                .as("synced position must exclude data that the OS may have dropped")
                .isLessThan(journal.writtenPosition());
    }

    @Test
    void pitfall29AFullDiskIsNoticedWhenASegmentIsMadeAndNotWhenItIsWritten() {
        Journal journal = open();
        disk.full(true);
        List<FaultException> refusals = new ArrayList<>();
        for (int i = 0; i < 4 * SEGMENT_BYTES / payload.capacity() && refusals.isEmpty(); i++) {
            try {
                append(journal);
            } catch (FaultException refused) {
                refusals.add(refused);
            }
        }
        assertThat(refusals).hasSize(1);
        assertThat(refusals.getFirst().severity()).isEqualTo(Severity.RETRY);
        assertThat(refusals.getFirst().code()).isEqualTo(ErrorCode.STORAGE_FULL);
        journal.force();
        disk.full(false);
        journal.maintain();
        journal.flush();
        assertThat(journal.hasStaged()).isFalse();
    }

    @Test
    void pitfall30WhatARecycledSegmentHeldBeforeIsNeverReadAsNew() {
        Journal journal = open();
        GroupLog log = journal.group(1);
        for (int i = 0; i < 100; i++) {
            append(journal);
            // Later batches record this sync, so recovery would treat even a stale batch as evidence of synced data.
            journal.force();
            log.hardState(1, 1, log.lastIndex());
            log.appliedThrough(log.lastIndex());
            log.compactTo(log.lastIndex() - 1, 1);
            journal.flush();
            journal.force();
            journal.maintain();
        }
        assertThat(journal.counters().recycledSegments()).isGreaterThan(10);
        disk.kill();
        GroupLog recovered = open().group(1);
        assertThat(recovered.firstIndex()).isEqualTo(log.firstIndex());
        assertThat(recovered.lastIndex()).isEqualTo(100);
    }

    @Test
    void pitfall32ARepeatedCommandIsCarriedOutOnceAndAnsweredAsTheFirstTime() {
        StateMachine machine = machine();
        create(machine, 1, 1, "a", 2);
        create(machine, 2, 1, "a", 2);
        assertThat(replies).containsExactly("1 at 1", "1 at 1 again");
    }

    @Test
    void pitfall35ReplicasThatAppliedTheSameEntriesAreEqualWhenEverTheyDidSo() {
        StateMachine one = machine();
        StateMachine other = machine();
        for (StateMachine machine : List.of(one, other)) {
            create(machine, 1, 1, "a", 2);
            TimeAdvanceEncoder advance = new TimeAdvanceEncoder();
            advance.wrapAndApplyHeader(payload, 0, new MessageHeaderEncoder())
                    .elapsedMs(1000)
                    .expiryMs(60_000);
            machine.apply(2, COMMAND, payload, 0, MessageHeaderEncoder.ENCODED_LENGTH + advance.encodedLength());
            create(machine, 3, 2, "b", 3);
        }
        assertThat(hash(one)).isEqualTo(hash(other));
    }

    @Test
    void pitfall37ACommandThatCannotBeAppliedStopsTheReplicaInsteadOfBeingSkipped() {
        StateMachine machine = machine();
        new MessageHeaderEncoder().wrap(payload, 0).templateId(9999).blockLength(0);
        assertThatThrownBy(() -> machine.apply(1, COMMAND, payload, 0, MessageHeaderEncoder.ENCODED_LENGTH))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("entry 1 holds command 9999");
    }

    private StateMachine machine() {
        Replies recorder = new Replies() {
            @Override
            public void written(long session, long correlation, long index, int changed, boolean duplicate) {
                replies.add(changed + " at " + index + (duplicate ? " again" : ""));
            }

            @Override
            public void refused(long session, long correlation, ErrorCode code) {
                replies.add(code.name());
            }
        };
        return new StateMachine(NoStore::create, recorder, 10, 10);
    }

    private void create(StateMachine machine, long index, long sequence, String name, int dimension) {
        CreateCollectionEncoder create = new CreateCollectionEncoder();
        create.wrapAndApplyHeader(payload, 0, new MessageHeaderEncoder())
                .sessionId(1)
                .correlationId(sequence)
                .clientId(7)
                .sequence(sequence)
                .acknowledgedThrough(0)
                .dimension(dimension)
                .metric(Metric.DOT)
                .elementType(ElementType.FLOAT32)
                .knownIndex(0)
                .name(name);
        machine.apply(index, COMMAND, payload, 0, MessageHeaderEncoder.ENCODED_LENGTH + create.encodedLength());
    }

    private static long hash(StateMachine machine) {
        StateSample sample = new StateSample();
        assertThat(machine.sample(sample)).isTrue();
        return sample.hash();
    }
}
