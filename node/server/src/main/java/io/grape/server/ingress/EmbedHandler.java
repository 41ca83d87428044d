package io.grape.server.ingress;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.EmbedDecoder;
import io.grape.codecs.sbe.EmbedReplyEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.common.security.Principal;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.schema.RecordedModel;
import io.grape.platform.HotPath;
import io.grape.server.embedding.EmbeddingEndpoint;
import io.grape.server.embedding.EmbeddingJob;
import io.grape.server.security.CollectionAuthorizer;
import io.grape.server.session.ReplyPublisher;
import io.grape.store.group.HostedGroup;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@code Embed}. Each request waits for its endpoint on a virtual thread, and holds nothing that other operations
 * need. Confined to the ingress thread, which also sends the replies.
 */
final class EmbedHandler implements InlineHandler {
    private static final Logger LOG = LoggerFactory.getLogger(EmbedHandler.class);

    /** The heap that the pending requests of one model may take is this many units. Each takes at least one. */
    private static final int UNITS_PER_MODEL = 128;

    private static final int UNIT_BYTES = 128 << 10;

    /** Lets the node's error, which names the cause, arrive before the client gives up. */
    private static final int REPLY_MARGIN_MS = 200;

    private final List<EmbeddingEndpoint> endpoints;
    private final ReplyPublisher replies;
    private final Map<Key, Share> pending = new HashMap<>();
    private final Queue<Runnable> finished = new ConcurrentLinkedQueue<>();

    private record Key(long sessionId, long correlationId) {}

    private record Share(String model, List<String> holder, long units) {}

    EmbedHandler(List<EmbeddingEndpoint> endpoints, ReplyPublisher replies) {
        this.endpoints = endpoints;
        this.replies = replies;
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group) {
        Key key = new Key(request.sessionId(), request.correlationId());
        if (pending.containsKey(key)) {
            return ErrorCode.OK; // A client resends a request that takes more than a second.
        }
        try {
            start(key, request, group);
            return ErrorCode.OK;
        } catch (GrapeException rejection) {
            return request.reject(rejection);
        }
    }

    private void start(Key key, RequestView request, HostedGroup group) {
        Principal caller = replies.principal(key.sessionId());
        EmbedDecoder message = request.decode(new EmbedDecoder());
        boolean areStored = message.isStored() == BooleanType.TRUE;
        CollectionAuthorizer.authorizeEmbedding(
                caller, request.collectionId(), areStored, group.state().catalog());

        // A character takes up to three bytes, which leaves room for the other fields.
        Checks.range("size of the texts in bytes", request.length(), 0, 4L * MessageLimits.MAX_EMBED_CHARS);
        int dimension = message.dimension();
        List<String> texts = new ArrayList<>();
        message.texts().forEach(entry -> texts.add(entry.text()));
        long components = (long) texts.size() * dimension;
        Checks.range("number of texts", texts.size(), 1, dimension == 0 ? 1 : MessageLimits.MAX_EMBED_TEXTS);
        Checks.range("number of components", components, 0, MessageLimits.MAX_EMBED_COMPONENTS);

        EmbeddingEndpoint endpoint = endpoint(message.model());
        RecordedModel.check(message.recorded(), endpoint.model().identity());
        long units = Math.ceilDiv(2L * request.length() + Float.BYTES * components, UNIT_BYTES);
        admit(key, caller, new Share(endpoint.model().name(), caller.shareHolder(), units));

        int timeoutMs = request.timeoutMs() > 0 ? request.timeoutMs() : Integer.MAX_VALUE;
        long deadlineNs = System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(timeoutMs - Math.min(REPLY_MARGIN_MS, timeoutMs / 10));
        String scope = " " + request.collectionId() + caller.shareHolder();
        Thread ingress = Thread.currentThread();
        Thread.ofVirtual().name("grape-embed").start(() -> {
            try {
                List<float[]> vectors = new EmbeddingJob(endpoint, texts, areStored, dimension, deadlineNs).run(scope);
                finished.add(() -> reply(key, endpoint.model().identity(), vectors));
            } catch (RuntimeException | Error failure) {
                finished.add(() -> reject(key, failure));
            }
            LockSupport.unpark(ingress);
        });
    }

    private EmbeddingEndpoint endpoint(String name) {
        List<String> names =
                endpoints.stream().map(endpoint -> endpoint.model().name()).toList();
        if (!names.contains(name)) {
            throw ModelException.badRequest("model " + Checks.quote(name) + " is not configured on this node; use "
                    + (names.isEmpty() ? "" : String.join(", ", names) + " or ")
                    + "qdrant/bm25, add it to embedding.models on every node, or compute the vector in the client");
        }
        return endpoints.get(names.indexOf(name));
    }

    private void admit(Key key, Principal caller, Share share) {
        long free = UNITS_PER_MODEL - share.units();
        long held = share.units();
        for (Share other : pending.values()) {
            if (other.model().equals(share.model())) {
                free -= other.units();
                held += other.holder().equals(share.holder()) ? other.units() : 0;
            }
        }
        if (free < 0 || caller.exceedsShare(held, free)) {
            throw new GrapeException(
                    ErrorCode.RATE_LIMITED,
                    ErrorDetails.about(share.model()).withRetryAfterMs(1000),
                    "too many requests are waiting for the embedding model " + Checks.quote(share.model())
                            + "; retry later, or raise its concurrency");
        }
        pending.put(key, share);
    }

    /** Sends the next reply that is ready, and returns the number sent. */
    @HotPath
    int poll() {
        Runnable reply = finished.poll();
        if (reply == null) {
            return 0;
        }
        reply.run();
        return 1;
    }

    private void reply(Key key, String identity, List<float[]> vectors) {
        pending.remove(key);
        int dimension = vectors.getFirst().length;
        ByteBuffer bytes =
                ByteBuffer.allocate(vectors.size() * dimension * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        vectors.forEach(bytes.asFloatBuffer()::put);
        var buffer = new ExpandableArrayBuffer();
        EmbedReplyEncoder reply = new EmbedReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(key.correlationId())
                .dimension(dimension)
                .identity(identity)
                .putVectors(bytes.array(), 0, bytes.capacity());
        replies.send(key.sessionId(), buffer, reply.limit());
    }

    private void reject(Key key, Throwable failure) {
        pending.remove(key);
        if (failure instanceof GrapeException known) {
            replies.rejected(key.sessionId(), key.correlationId(), known);
        } else {
            LOG.error("Embedding failed: code={}", ErrorCode.INTERNAL, failure);
            replies.rejected(key.sessionId(), key.correlationId(), ErrorCode.INTERNAL);
        }
    }
}
