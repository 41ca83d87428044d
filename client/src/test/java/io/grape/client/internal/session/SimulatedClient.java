package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.jspecify.annotations.Nullable;

/** The client's session layer without a polling thread. Tests drive its duty cycle in virtual time. */
final class SimulatedClient {
    /** Records the outcome of one request. */
    static final class Outcome implements ReplyHandler {
        int completions;
        long index = -1;
        ErrorCode code = ErrorCode.OK;
        String text = "";
        boolean isCancelled;
        Runnable onOutcome = () -> {};
        boolean throwsOnCancellationCheck;

        @Override
        public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
            completions++;
            if (templateId == WriteReplyDecoder.TEMPLATE_ID) {
                index = new WriteReplyDecoder()
                        .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                        .index();
            }
            onOutcome.run();
        }

        @Override
        public void onError(GrapeException error) {
            completions++;
            code = error.code();
            text = error.getMessage();
            onOutcome.run();
        }

        @Override
        public boolean isCancelled() {
            if (throwsOnCancellationCheck) {
                throw new IllegalStateException("callback failure");
            }
            return isCancelled;
        }

        boolean isDone() {
            return completions > 0;
        }

        boolean isSuccess() {
            return completions > 0 && code == ErrorCode.OK;
        }
    }

    static final long ATTEMPT_TIMEOUT_NS = 200_000_000;
    private static final long CYCLE_NS = 100_000;

    final SimulatedCluster cluster;
    final RequestPool pool;
    final WriteWindow window;
    final LeaderTracker leader;
    final ClientView view;
    final SessionPool sessions;
    final RequestTracker requests;
    final ReplyAdapter replies;
    final ClientCore.ClientAgent agent;
    int groupId = LeaderCache.METADATA_GROUP;
    private final ClientCore core;

    SimulatedClient(SimulatedCluster cluster, int maxInFlight, boolean pinned) {
        this(
                cluster,
                new SessionConfig(
                        List.of("node1:9000"),
                        99,
                        1,
                        ATTEMPT_TIMEOUT_NS,
                        maxInFlight,
                        pinned,
                        new byte[0],
                        false,
                        false));
    }

    SimulatedClient(SimulatedCluster cluster, SessionConfig config) {
        this.cluster = cluster;
        core = new ClientCore(config, cluster, () -> cluster.nowNs, NoOpIdleStrategy.INSTANCE, 12345);
        pool = core.pool;
        window = core.window;
        view = core.view;
        sessions = core.sessions;
        requests = core.requests;
        replies = core.replies;
        agent = core.agent;
        leader = core.leaders.tracker(LeaderCache.METADATA_GROUP);
    }

    /** Submits a write, or returns null if no slot is free. */
    @Nullable
    Outcome write(long id, long timeoutNs) {
        RequestSlot slot = acquire();
        if (slot == null) {
            return null;
        }
        UpsertEncoder upsert = new UpsertEncoder().wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder());
        upsert.tableEpoch(0).collectionId(1).dimension(1);
        upsert.pointsCount(1)
                .next()
                .payloadLength(0)
                .expectedVersion(UpsertEncoder.PointsEncoder.expectedVersionNullValue())
                .id()
                .high(0)
                .low(id);
        upsert.nameHash(0).isChecked(BooleanType.FALSE);
        upsert.putShardKey(new byte[0], 0, 0)
                .vectorName("")
                .putVectors(new byte[] {1, 2, 3, 4}, 0, 4)
                .putPayloads(new byte[0], 0, 0);
        Outcome outcome = new Outcome();
        submit(slot, upsert.limit(), true, RequestSlot.LEADER, outcome, timeoutNs);
        return outcome;
    }

    /** Submits a read, or returns null if no slot is free. */
    @Nullable
    Outcome read(int target, long timeoutNs) {
        RequestSlot slot = acquire();
        if (slot == null) {
            return null;
        }
        SearchEncoder search = new SearchEncoder().wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder());
        search.minPosition(0).collectionId(1).k(1).consistency(io.grape.codecs.sbe.Consistency.LINEARIZABLE);
        search.exact(BooleanType.FALSE).ef(0).scoreLimit(Float.NaN);
        search.nameHash(0).isChecked(BooleanType.FALSE).withPayload(BooleanType.FALSE);
        search.putShardKey(new byte[0], 0, 0)
                .vectorName("")
                .putFilter(new byte[0], 0, 0)
                .putVector(new byte[] {1, 2, 3, 4}, 0, 4);
        Outcome outcome = new Outcome();
        submit(slot, search.limit(), false, target, outcome, timeoutNs);
        return outcome;
    }

    private @Nullable RequestSlot acquire() {
        try {
            return pool.acquire(0);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private void submit(RequestSlot slot, int length, boolean isWrite, int target, Outcome outcome, long timeoutNs) {
        Runnable recordSequence = () -> {
            if (slot.sequence != 0) {
                cluster.completedSequences.add(slot.sequence);
            }
        };
        outcome.onOutcome = recordSequence;
        core.submit(slot, length, isWrite, target, groupId, outcome, timeoutNs);
    }

    /** Runs duty cycles for the given duration of virtual time. */
    void run(long durationNs) {
        long endNs = cluster.nowNs + durationNs;
        while (cluster.nowNs < endNs) {
            cycle();
        }
    }

    void cycle() {
        cluster.nowNs += CYCLE_NS;
        agent.doWork();
    }
}
