package io.grape.cluster.rebalance;

import io.grape.cluster.PendingAdminRequests.Requester;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RebalanceReplyEncoder;
import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.OversizedShard;
import io.grape.shards.rebalance.RebalanceMove;
import io.grape.shards.rebalance.RebalanceRun;
import io.grape.shards.rebalance.RebalanceState;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.agrona.ExpandableArrayBuffer;

/** Encodes and sends responses to rebalance requests. Confined to the inbound agent's thread. */
final class RebalanceReplyPublisher {
    /** Keeps a response within one message. */
    private static final int MAX_MOVES = 1024;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(4096);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RebalanceReplyEncoder reply = new RebalanceReplyEncoder();

    /**
     * The contents of a response.
     *
     * @param run the current run, or a plan that has not been started
     * @param states the state of each move
     * @param isAutomatic whether automatic rebalancing is enabled
     * @param underReplicated number of groups with an unavailable replica
     * @param maxConcurrent maximum number of concurrent migrations
     * @param etaMs estimated time remaining, or -1 if unknown
     * @param text human-readable explanation
     * @param oversized the shards that no plan can balance
     */
    record Status(
            RebalanceRun run,
            List<MoveState> states,
            boolean isAutomatic,
            int underReplicated,
            int maxConcurrent,
            long etaMs,
            String text,
            List<OversizedShard> oversized) {}

    /**
     * Sends a response.
     *
     * @param stagedBytes maps a migrating shard to its staged bytes
     */
    void send(Requester requester, Status status, IntToLongFunction stagedBytes) {
        long sessionId = requester.sessionId();
        RebalanceRun run = status.run();
        int count = Math.min(MAX_MOVES, run.moves().size());
        RebalanceReplyEncoder.MovesEncoder movesEncoder = reply.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(requester.correlationId())
                .runId(run.runId())
                .running(run.isRunning() ? 1 : 0)
                .paused(run.isPaused() ? 1 : 0)
                .automatic(status.isAutomatic() ? 1 : 0)
                .underReplicated(status.underReplicated())
                .maxConcurrent(status.maxConcurrent())
                .etaMs(status.etaMs())
                .movesCount(count);
        for (int i = 0; i < count; i++) {
            RebalanceMove move = run.moves().get(i);
            MoveState state = status.states().get(i);
            movesEncoder
                    .next()
                    .shard(move.shard())
                    .source(move.from())
                    .destination(move.to())
                    .reason(RebalanceState.codeOf(move.reason()))
                    .state(state.code())
                    .bytes(move.bytes())
                    .bytesDone(bytesDone(move, state, stagedBytes));
        }
        StringBuilder text = new StringBuilder(status.text());
        BitSet oversized = new BitSet();
        for (OversizedShard shard : status.oversized()) {
            text.append(shard.explain());
            oversized.set(shard.shard());
        }
        byte[] bitmap = oversized.toByteArray();
        reply.text(text.toString()).putOversizedShards(bitmap, 0, bitmap.length);
        requester.replies().send(sessionId, buffer, MessageHeaderEncoder.ENCODED_LENGTH + reply.encodedLength());
    }

    /** Returns a move's progress in bytes, capped at the shard's size because later rounds may copy a row again. */
    static long bytesDone(RebalanceMove move, MoveState state, IntToLongFunction stagedBytes) {
        return switch (state) {
            case DONE -> move.bytes();
            case RUNNING -> Math.min(move.bytes(), stagedBytes.applyAsLong(move.shard()));
            case PENDING, ABORTED -> 0;
        };
    }
}
