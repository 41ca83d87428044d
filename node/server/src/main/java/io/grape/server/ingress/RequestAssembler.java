package io.grape.server.ingress;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.common.MemoryBudget;
import io.grape.store.request.ResponseSender;
import io.grape.transport.MessageAssembler;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Reassembles fragmented requests, one at a time per session. Only open, and therefore authenticated, sessions are
 * given memory. Confined to the ingress thread.
 */
final class RequestAssembler {
    /** Time without a fragment after which a request is discarded, so that its memory is not held indefinitely. */
    static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private record Transfer(MessageAssembler assembler, long deadlineNs) {}

    private final Long2ObjectHashMap<Transfer> transfers = new Long2ObjectHashMap<>();
    private final MemoryBudget budget;
    private final int maxLength;
    private final ResponseSender replies;

    RequestAssembler(int maxLength, ResponseSender replies) {
        this.budget = new MemoryBudget(3L * maxLength / 2);
        this.maxLength = maxLength;
        this.replies = replies;
    }

    /** Adds a fragment from an open session, and passes the request to the consumer if it is now complete. */
    void onFragment(FragmentDecoder fragment, long nowNs, Consumer<DirectBuffer> consumer) {
        Transfer transfer = transfers.remove(fragment.sessionId());
        MessageAssembler assembler = transfer == null ? new MessageAssembler(maxLength, budget) : transfer.assembler();
        switch (assembler.add(fragment)) {
            case INCOMPLETE -> {
                transfers.put(fragment.sessionId(), new Transfer(assembler, nowNs + STALL_TIMEOUT_NS));
                return;
            }
            case COMPLETE -> consumer.accept(assembler.message());
            case TOO_LONG ->
                reject(fragment, ErrorCode.MESSAGE_TOO_LARGE, "the maximum is " + maxLength + "; split it");
            case NO_MEMORY ->
                reject(
                        fragment,
                        ErrorCode.BACK_PRESSURE,
                        "other large requests hold " + budget.usedBytes() + " bytes; retry later");
            case IGNORED -> {}
        }
        assembler.reset();
    }

    private void reject(FragmentDecoder fragment, ErrorCode code, String reason) {
        String text = "the request is " + fragment.totalLength() + " bytes long, but " + reason;
        replies.rejected(fragment.sessionId(), fragment.correlationId(), code, -1, text);
    }

    /** Discards stalled requests, including those of closed sessions. */
    void expire(long nowNs) {
        if (transfers.isEmpty()) {
            return;
        }
        for (Iterator<Transfer> iterator = transfers.values().iterator(); iterator.hasNext(); ) {
            Transfer transfer = iterator.next();
            if (nowNs - transfer.deadlineNs() >= 0) {
                transfer.assembler().reset();
                iterator.remove();
            }
        }
    }
}
