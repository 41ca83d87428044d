package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.model.Payloads;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.admission.CandidateScan;
import io.grape.store.admission.TestAdmission;
import io.grape.store.apply.Candidates;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.storage.CollectionStore;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdmissionQueueTest {
    private static final long UNORDERED = 9;
    private static StateMachineFixture replica;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[MessageLimits.MAX_ENTRY_BYTES]);
    private final HostedGroup group = new HostedGroup(1, null, () -> 0, new GroupStatus());
    private Runnable validation = () -> {};
    private boolean isPipelineFull;
    private boolean areSearchesLate;
    private ErrorCode space = ErrorCode.OK;
    private long correlationId;
    private final Replies replies = new Replies() {
        @Override
        public void written(long session, long correlation, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long session, long correlation, ErrorCode code) {
            events.add(code.name());
        }
    };

    private final ScanQueue.Host host = new ScanQueue.Host() {
        @Override
        public boolean propose(RequestView request, HostedGroup target) {
            boolean hasCandidates = request.operation() == Operation.UPDATE && Candidates.length(request) > 0;
            return !isPipelineFull
                    && events.add(request.operation() + " of " + request.sessionId()
                            + (hasCandidates ? " with candidates" : ""));
        }

        @Override
        public ErrorCode recheck(RequestView request, HostedGroup target) {
            return space;
        }

        @Override
        public boolean hasUnorderedWrites(long sessionId) {
            return sessionId == UNORDERED;
        }

        @Override
        public boolean shouldYield() {
            return areSearchesLate;
        }
    };

    private AdmissionQueue queue = newQueue(Long.MAX_VALUE);

    private AdmissionQueue newQueue(long scanHeapBytes) {
        return new AdmissionQueue(
                tasks::add, this::validate, new ScanQueue(tasks::add, host, replies, scanHeapBytes), replies);
    }

    private CandidateScan validate(RequestView request, HostedGroup target) {
        validation.run();
        return request.collectionId() == 0 ? null : new TestAdmission(0).checkOperations(request, replica.machine);
    }

    @BeforeAll
    static void storeEnoughForALongScan(@TempDir Path directory) {
        replica = new StateMachineFixture(directory, 4);
        replica.apply(new Requests().create(1, 1, "c", CollectionSchema.empty()));
        CollectionStore store =
                replica.machine.catalog().byIdIncludingDropped(1).store();
        byte[] payload = Payloads.toBytes(Payloads.empty().put("n", 1).put("text", "x".repeat(512 << 10)));
        for (int id = 0; id < 2 * ScanQueue.LONG_SCAN_SLICES; id++) {
            store.put(new Row().reset(0, id, 1).putPayload(payload));
        }
        store.publish();
    }

    @AfterAll
    static void closeStore() {
        replica.close();
    }

    @Test
    void scanDelaysOnlyTheLaterWritesOfItsSession() {
        deleteByFilter(1, -1);
        validateNext();
        delete(1);
        deleteByFilter(1, -2);
        update(1, 128);
        update(2, 128);
        delete(2);
        runTasks();

        assertThat(events)
                .containsExactly(
                        "UPDATE of 2",
                        "DELETE of 2",
                        "UPDATE of 1 with candidates",
                        "DELETE of 1",
                        "UPDATE of 1 with candidates",
                        "UPDATE of 1");
    }

    @Test
    void longScanYieldsToSearchesAndToUnorderedWrites() {
        areSearchesLate = true;
        deleteByFilter(UNORDERED, -1);
        delete(UNORDERED);
        validateNext();
        validateNext();
        assertThat(events).isEmpty();
        runTasks();
        assertThat(events).containsExactly("DELETE of 9");

        areSearchesLate = false;
        runTasks();
        assertThat(events).containsExactly("DELETE of 9", "UPDATE of 9 with candidates");
    }

    @Test
    void unorderedWriteByFilterDoesNotOvertakeAnother() {
        areSearchesLate = true;
        deleteByFilter(UNORDERED, -1);
        deleteByFilter(UNORDERED, -2, Filter.hasId(1));
        delete(UNORDERED);
        runTasks();
        assertThat(events).containsExactly("DELETE of 9");

        areSearchesLate = false;
        runTasks();
        assertThat(events).containsExactly("DELETE of 9", "UPDATE of 9 with candidates", "UPDATE of 9 with candidates");
    }

    @Test
    void writeThatFollowsATimeoutDoesNotOvertakeTheScan() {
        areSearchesLate = true;
        deleteByFilter(UNORDERED, -1);
        runTasks();
        new DeleteEncoder().wrap(frame, MessageHeaderEncoder.ENCODED_LENGTH).acknowledgedThrough(1);
        delete(UNORDERED);
        areSearchesLate = false;
        runTasks();

        assertThat(events).containsExactly("UPDATE of 9 with candidates", "DELETE of 9");
    }

    @Test
    void resendsDoNotRepeatALongScan() {
        deleteByFilter(1, -1);
        validateNext();
        deleteByFilter(1, -1);
        runTasks();
        deleteByFilter(1, -1);
        validateNext();

        assertThat(events).containsExactly("UPDATE of 1 with candidates", "UPDATE of 1");
    }

    @Test
    void scanWithoutHeapIsLeftToApply() {
        queue = newQueue(1);
        deleteByFilter(1, -1);
        validateNext();

        assertThat(events).containsExactly("UPDATE of 1");
    }

    @Test
    void writesThatWaitedForAScanAreCheckedAgain() {
        deleteByFilter(1, -1);
        delete(1);
        validateNext();
        space = ErrorCode.STORAGE_FULL;
        runTasks();

        assertThat(events).containsExactly("STORAGE_FULL", "STORAGE_FULL");
    }

    @Test
    void updateDelaysOnlyThePlainWritesOfItsOwnSession() {
        update(1, 128);
        delete(1);
        delete(2);
        queue.poll();
        assertThat(events).containsExactly("DELETE of 2");

        validateNext();
        delete(1);

        assertThat(events).containsExactly("DELETE of 2", "UPDATE of 1", "DELETE of 1", "DELETE of 1");
    }

    @Test
    void updateThatFailsValidationNeverReachesTheLog() {
        for (RuntimeException failure :
                List.of(new GrapeException(ErrorCode.BAD_REQUEST, "no"), new IllegalStateException("bug"))) {
            validation = () -> {
                throw failure;
            };
            update(1, 128);
            validateNext();
        }

        assertThat(events).containsExactly("BAD_REQUEST", "INTERNAL");
    }

    @Test
    void fullQueueOrPipelineCausesBackPressure() {
        update(1, frame.capacity());
        update(1, frame.capacity());
        assertThat(update(1, 128)).isFalse();

        isPipelineFull = true;
        validateNext();

        assertThat(events).containsExactly("BACK_PRESSURE");
        assertThat(update(1, 128)).isTrue();
    }

    @Test
    void updateThatIsResentWhileItWaitsIsValidatedAndProposedOnce() {
        update(1, 128);
        assertThat(offer(128)).isTrue();
        assertThat(tasks).hasSize(1);
        validateNext();
        assertThat(events).containsExactly("UPDATE of 1");

        // The reply may have been lost, so a later copy must get one.
        offer(128);
        validateNext();
        assertThat(events).containsExactly("UPDATE of 1", "UPDATE of 1");
    }

    private void runTasks() {
        queue.poll();
        while (!tasks.isEmpty()) {
            validateNext();
        }
    }

    private void deleteByFilter(long session, long correlation) {
        deleteByFilter(session, correlation, Filter.field("n").eq(1));
    }

    private void deleteByFilter(long session, long correlation, Filter filter) {
        Requests update = new Requests().update(1, 1, 1, Update.delete(Selector.where(filter)));
        new UpdateEncoder()
                .wrap(update.buffer(), MessageHeaderEncoder.ENCODED_LENGTH)
                .sessionId(session)
                .correlationId(correlation);
        RequestView request = new RequestView();
        request.tryWrap(update.buffer(), 0, update.length());
        assertThat(queue.offer(request, group)).isTrue();
    }

    private void validateNext() {
        tasks.remove().run();
        queue.poll();
    }

    private boolean update(long session, int length) {
        new UpdateEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(session)
                .correlationId(++correlationId);
        return offer(length);
    }

    private void delete(long session) {
        new DeleteEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(session)
                .correlationId(++correlationId);
        offer(128);
    }

    private boolean offer(int length) {
        RequestView request = new RequestView();
        request.tryWrap(frame, 0, length);
        return queue.offer(request, group);
    }
}
