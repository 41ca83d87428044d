package io.grape.server.ingress;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.InboundRouter;
import io.grape.raft.pipeline.RequestSink;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets any thread wait until a local replica meets a consistency level. The pipeline holds a <i>ticket</i> exactly as it holds a
 * read. Thread-safe.
 */
public final class ReadBarriers {
    /** A ticket is a message header with this template id, which no message has, followed by a positive 64-bit number. */
    private static final int TICKET_TEMPLATE_ID = 0;

    private static final int NUMBER_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int TICKET_BYTES = NUMBER_OFFSET + Long.BYTES;

    private final InboundRouter rings;
    private final Map<Long, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong tickets = new AtomicLong();

    /** Creates barriers that pass through the given rings. */
    public ReadBarriers(InboundRouter rings) {
        this.rings = rings;
    }

    /**
     * Returns whether the level was met in time. An interrupt ends the wait, and remains set.
     *
     * @param ingress runs a task on the ingress thread, the only producer of the rings
     * @param consistency a {@link io.grape.raft.pipeline.ReadConsistency} constant
     */
    boolean await(Executor ingress, int groupId, int consistency, long minIndex, long timeoutNs) {
        long ticket = tickets.incrementAndGet();
        CompletableFuture<Boolean> isMet = new CompletableFuture<>();
        waiting.put(ticket, isMet);
        try {
            ingress.execute(() -> offer(ticket, groupId, consistency, minIndex));
            return isMet.get(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            return false;
        } catch (TimeoutException | ExecutionException late) {
            return false;
        } finally {
            waiting.remove(ticket);
        }
    }

    private void offer(long ticket, int groupId, int consistency, long minIndex) {
        UnsafeBuffer body = new UnsafeBuffer(new byte[TICKET_BYTES]);
        new MessageHeaderEncoder().wrap(body, 0).templateId(TICKET_TEMPLATE_ID);
        body.putLong(NUMBER_OFFSET, ticket);
        if (!rings.of(groupId)
                .offerRead(groupId, Ingress.NO_SESSION, ticket, consistency, minIndex, body, 0, TICKET_BYTES)) {
            complete(ticket, false);
        }
    }

    private void complete(long ticket, boolean isMet) {
        CompletableFuture<Boolean> waiter = waiting.get(ticket);
        if (waiter != null) {
            waiter.complete(isMet);
        }
    }

    /** Returns the number of waits so far. */
    @HotPath
    public long count() {
        return tickets.get();
    }

    /** Returns a sink for a pipeline that ends the waits, and passes its decisions on other requests to {@code requests}. */
    public RequestSink before(RequestSink requests) {
        return new RequestSink() {
            private final MessageHeaderDecoder header = new MessageHeaderDecoder();

            @Override
            public void onRejected(long sessionId, long correlationId, int reason, int leaderNodeId) {
                if (sessionId == Ingress.NO_SESSION && correlationId > 0) {
                    complete(correlationId, false);
                } else {
                    requests.onRejected(sessionId, correlationId, reason, leaderNodeId);
                }
            }

            @Override
            public boolean onReadReady(int groupId, DirectBuffer body, int offset, int length) {
                if (header.wrap(body, offset).templateId() != TICKET_TEMPLATE_ID) {
                    return requests.onReadReady(groupId, body, offset, length);
                }
                complete(body.getLong(offset + NUMBER_OFFSET), true);
                return true;
            }
        };
    }
}
