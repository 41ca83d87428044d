package io.grape.cluster.rebalance;

import io.grape.cluster.AwaitedWishes.Asker;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RebalanceReplyEncoder;
import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.RebalanceRun;
import io.grape.shards.rebalance.RebalanceState;
import io.grape.shards.rebalance.RunMove;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.agrona.ExpandableArrayBuffer;

/** Encodes and sends responses to rebalance requests. Confined to the inbound agent's thread. */
final class RebalanceReplies {
    /** Keeps a response within one message. */
    private static final int MOST_MOVES = 1024;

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
     * @param atATime maximum number of concurrent migrations
     * @param etaMs estimated time remaining, or -1 if unknown
     * @param text human-readable explanation
     */
    record Said(
            RebalanceRun run,
            List<MoveState> states,
            boolean isAutomatic,
            int underReplicated,
            int atATime,
            long etaMs,
            String text) {}

    /**
     * Sends a response.
     *
     * @param bytesHeld maps a migrating shard to its staged bytes
     */
    void send(Asker asker, Said said, IntToLongFunction bytesHeld) {
        long sessionId = asker.sessionId();
        RebalanceRun run = said.run();
        int count = Math.min(MOST_MOVES, run.moves().size());
        RebalanceReplyEncoder.MovesEncoder each = reply.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(asker.correlationId())
                .runId(run.runId())
                .running(run.isRunning() ? 1 : 0)
                .paused(run.isPaused() ? 1 : 0)
                .automatic(said.isAutomatic() ? 1 : 0)
                .underReplicated(said.underReplicated())
                .atATime(said.atATime())
                .etaMs(said.etaMs())
                .movesCount(count);
        for (int i = 0; i < count; i++) {
            RunMove move = run.moves().get(i);
            MoveState state = said.states().get(i);
            each.next()
                    .shard(move.shard())
                    .source(move.from())
                    .destination(move.to())
                    .reason(RebalanceState.numberOf(move.reason()))
                    .state(state.number())
                    .bytes(move.bytes())
                    .bytesDone(held(move, state, bytesHeld));
        }
        reply.text(said.text());
        asker.replies().send(sessionId, buffer, MessageHeaderEncoder.ENCODED_LENGTH + reply.encodedLength());
    }

    /** Returns a move's progress in bytes, capped at the shard's size because later rounds may copy a row again. */
    static long held(RunMove move, MoveState state, IntToLongFunction bytesHeld) {
        return switch (state) {
            case DONE -> move.bytes();
            case MOVES -> Math.min(move.bytes(), bytesHeld.applyAsLong(move.shard()));
            case WAITS, GIVEN_UP -> 0;
        };
    }
}
