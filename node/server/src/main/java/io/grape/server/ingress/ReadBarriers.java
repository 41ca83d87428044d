package io.grape.server.ingress;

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
 * read. A ticket is a positive 64-bit number, which is shorter than any request. Thread-safe.
 */
public final class ReadBarriers {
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
        UnsafeBuffer body = new UnsafeBuffer(new byte[Long.BYTES]);
        body.putLong(0, ticket);
        if (!rings.of(groupId)
                .offerRead(groupId, Ingress.NO_SESSION, ticket, consistency, minIndex, body, 0, Long.BYTES)) {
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
                if (length != Long.BYTES) {
                    return requests.onReadReady(groupId, body, offset, length);
                }
                complete(body.getLong(offset), true);
                return true;
            }
        };
    }
}
