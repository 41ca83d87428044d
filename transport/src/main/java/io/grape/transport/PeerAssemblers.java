package io.grape.transport;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.common.MemoryBudget;
import io.grape.platform.HotPath;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Reassembles the fragmented messages on the Raft stream, and forwards all others. Confined to the polling thread. */
final class PeerAssemblers implements MessageHandler {
    /** An append with one entry of the maximum size. */
    static final int MAX_MESSAGE_BYTES = MessageLimits.MAX_ENTRY_BYTES + 4096;

    private final MemoryBudget budget = new MemoryBudget(4L * MAX_MESSAGE_BYTES);
    private final Map<Integer, MessageAssembler> assemblers = new HashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final FragmentDecoder fragment = new FragmentDecoder();
    private MessageHandler next = DISCARD;

    @HotPath
    MessageHandler wrap(MessageHandler handler) {
        next = handler;
        return this;
    }

    @Override
    @HotPath
    public boolean onMessage(DirectBuffer message, int offset, int length, int sessionId) {
        boolean isFragment = length >= MessageHeaderDecoder.ENCODED_LENGTH
                && header.wrap(message, offset).templateId() == FragmentDecoder.TEMPLATE_ID
                && FrameValidator.validate(message, offset, length) == ErrorCode.OK;
        return isFragment ? onFragment(message, offset, sessionId) : next.onMessage(message, offset, length, sessionId);
    }

    /** A message that exceeds the budget is dropped and retransmitted, because waiting would hold up heartbeats. */
    private boolean onFragment(DirectBuffer buffer, int offset, int sessionId) {
        MessageAssembler assembler =
                assemblers.computeIfAbsent(sessionId, id -> new MessageAssembler(MAX_MESSAGE_BYTES, budget));
        if (assembler.add(fragment.wrapAndApplyHeader(buffer, offset, header)) != MessageAssembler.Result.COMPLETE) {
            return true;
        }
        boolean isConsumed =
                next.onMessage(assembler.message(), 0, assembler.message().capacity(), sessionId);
        if (isConsumed) {
            remove(sessionId);
        }
        return isConsumed;
    }

    /** Discards the state of an Aeron session. */
    void remove(int sessionId) {
        MessageAssembler assembler = assemblers.remove(sessionId);
        if (assembler != null) {
            assembler.reset();
        }
    }
}
