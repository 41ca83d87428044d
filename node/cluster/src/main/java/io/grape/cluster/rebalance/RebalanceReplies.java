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

/** Encodes the answers to operators. Thread: the inbound agent's. */
final class RebalanceReplies {
    /** A reply is one message. */
    private static final int MOST_MOVES = 1024;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(4096);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RebalanceReplyEncoder reply = new RebalanceReplyEncoder();

    /**
     * What an operator hears.
     *
     * @param run             the plan, or what would be one
     * @param states          of its moves
     * @param isAutomatic     whether plans begin by themselves
     * @param underReplicated groups that lack a replica
     * @param atATime         shards that may be moving at a time
     * @param etaMs           until it is done, or -1
     * @param text            for people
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
     * Answers.
     *
     * @param bytesHeld of a shard on its way, by its number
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

    /** What is sent twice in several rounds is not more than the shard. */
    static long held(RunMove move, MoveState state, IntToLongFunction bytesHeld) {
        return switch (state) {
            case DONE -> move.bytes();
            case MOVES -> Math.min(move.bytes(), bytesHeld.applyAsLong(move.shard()));
            case WAITS, GIVEN_UP -> 0;
        };
    }
}
