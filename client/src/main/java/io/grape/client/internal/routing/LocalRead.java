package io.grape.client.internal.routing;

import io.grape.client.internal.session.RequestFields;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.LocalLink;
import io.grape.codecs.RequestField;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a read through a {@link LocalLink}. It is routed and merged by a {@link ScatterPlan}, like any other.
 * The calling thread executes the part of the first group, and a virtual thread that of each further one.
 */
public final class LocalRead {
    private final LocalLink link;
    private final byte[] key;
    private final RequestRouter router;

    private LocalRead(LocalLink link, byte[] key, RequestRouter router) {
        this.link = link;
        this.key = key;
        this.router = router;
    }

    /**
     * Blocks while the local node answers a read of points, and then recycles the request.
     *
     * @return the decoded reply, or null if the caller must send the request through a session, unless it was interrupted or its
     *     time is up
     */
    public static <T> @Nullable T attempt(RequestRouter router, ClientRequest request, FutureReply.Decoder<T> decoder) {
        LocalLink link = router.core().localLink();
        boolean mayUseAnyReplica =
                request.target() == RequestSlot.BEST_REPLICA || request.target() == RequestSlot.SPREAD;
        if (link == null
                || !mayUseAnyReplica
                || request.view().length() > router.core().maxMessageLength()) {
            return null;
        }
        byte[] key = router.core().keyOf(router.credential());
        FutureReply<T> reply = new FutureReply<>(request.operation().replyTemplateId(), decoder);
        ScatterPlan plan = new ScatterPlan(reply);
        plan.route(request, router.table());
        if (key != null) {
            new LocalRead(link, key, router).execute(request, plan);
        }
        if (!reply.isDone() || reply.isCompletedExceptionally()) {
            return null;
        }
        router.recycle(request);
        return reply.join();
    }

    /** Delivers the replies to the plan, up to the first part that is declined. */
    private void execute(ClientRequest request, ScatterPlan plan) {
        List<FutureTask<@Nullable DirectBuffer>> parts = new ArrayList<>();
        for (int part = 0; part < plan.partCount(); part++) {
            if (!link.isAvailable(plan.groupOf(part))) {
                return;
            }
            parts.add(new FutureTask<>(encode(request, plan, part)));
        }
        try {
            parts.stream().skip(1).forEach(Thread::startVirtualThread);
            for (int part = 0; part < parts.size(); part++) {
                if (part == 0) {
                    parts.getFirst().run();
                }
                DirectBuffer frame = parts.get(part).get();
                if (frame == null) {
                    return;
                }
                plan.handlerOf(part).onReply(request.operation().replyTemplateId(), frame, 0, frame.capacity());
            }
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException bug) {
            throw new IllegalStateException("a local read failed", bug.getCause());
        } finally {
            parts.forEach(part -> part.cancel(true));
        }
    }

    private Callable<@Nullable DirectBuffer> encode(ClientRequest request, ScatterPlan plan, int part) {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer(request.view().length());
        int length = plan.write(request, part, frame);
        long timeoutMs = TimeUnit.NANOSECONDS.toMillis(router.timeoutNs()) + 1;
        RequestFields.putInt(frame, RequestField.GROUP_ID, plan.groupOf(part));
        RequestFields.putInt(frame, RequestField.TIMEOUT_MS, Math.clamp(timeoutMs, 1, Integer.MAX_VALUE));
        return () -> link.read(key, router.core().isGateway(), frame, length);
    }
}
