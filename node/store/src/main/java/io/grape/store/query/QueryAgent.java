package io.grape.store.query;

import io.grape.codecs.HandlerRegistry;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.Rejections;
import io.grape.store.state.ResponseSender;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.query.WorkMeter;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Executes read requests from a ring buffer sequentially.
 *
 * <p>Runs on the query thread. Searches do not allocate; status and collection listings do.
 */
public final class QueryAgent implements Agent {
    private static final int MAX_REQUESTS_PER_CYCLE = 16;

    private final RingBuffer requests;
    private final QueryContext context;
    private final ResponseSender replies;
    private final HandlerRegistry<ReadHandler> handlers;
    private final RequestView request = new RequestView();
    private final MessageHandler onRequest = this::onRequest;

    private volatile long searchCount;

    /**
     * @param requests complete request frames whose consistency requirement is already met
     * @param context state to read from
     * @param replies sends responses; must not be shared with other agents
     */
    public QueryAgent(RingBuffer requests, QueryContext context, ResponseSender replies) {
        this.requests = requests;
        this.context = context;
        this.replies = replies;
        this.handlers = ReadHandlers.create(context, replies);
    }

    @Override
    @HotPath
    public int doWork() {
        return requests.read(onRequest, MAX_REQUESTS_PER_CYCLE);
    }

    /** Returns the ring buffer message type for a group's reads. Message types must be positive. */
    @HotPath
    public static int messageTypeOf(int groupId) {
        return groupId + 1;
    }

    /** Returns the number of search requests started. Thread-safe. */
    public long searchCount() {
        return searchCount;
    }

    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void onRequest(int messageTypeId, MutableDirectBuffer message, int offset, int length) {
        HostedGroup group = context.groups().get(messageTypeId - 1);
        if (group == null) {
            throw notHosted(messageTypeId - 1);
        }
        if (!request.tryWrap(message, offset, length)) {
            throw notARequest();
        }
        ReadHandler handler = handlers.get(request.operation());
        if (handler.isSearch()) {
            searchCount++;
        }
        ErrorCode code = execute(handler, group);
        if (code != ErrorCode.OK) {
            replies.rejected(request, code);
        }
    }

    @HotPath
    private ErrorCode execute(ReadHandler handler, HostedGroup group) {
        try {
            return handler.execute(request, group, WorkMeter.UNLIMITED);
        } catch (VectorsException e) {
            if (e.reason() != Reason.STORE_CLOSED) {
                throw e;
            }
            // The collection was dropped, or its store was replaced, after the handler looked it up.
            boolean exists = group.state().catalog().byId(request.collectionId()) != null;
            return exists ? ErrorCode.BACK_PRESSURE : Rejections.unknownCollection(request);
        }
    }

    private static IllegalStateException notARequest() {
        return new IllegalStateException("the query queue holds a message that is not a request");
    }

    private static IllegalStateException notHosted(int groupId) {
        return new IllegalStateException("received a read for group " + groupId + ", which is not hosted on this node");
    }

    @Override
    public String roleName() {
        return "query";
    }
}
