package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.FragmentEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.transport.MessageHandler;
import io.grape.transport.RelayProtocol;
import io.grape.transport.SendOutcome;
import io.grape.transport.tls.TlsContext;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link ClientNetwork} that needs only an HTTP port. Each link is a WebSocket to whichever node answers a URL, and that
 * node relays it to the link's member. A lost WebSocket is replaced; the session layer then resends its requests.
 */
public final class RelayNetwork implements ClientNetwork {
    private static final Logger LOG = LoggerFactory.getLogger(RelayNetwork.class);
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);
    private static final long REOPEN_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int BODY_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int FRAGMENT_HEADER_BYTES =
            BODY_OFFSET + FragmentEncoder.BLOCK_LENGTH + FragmentEncoder.dataHeaderLength();

    private final List<String> seeds;
    private final List<RelayUrl> urls;
    private final HttpClient http;
    private final WebSocket.Builder handshake;
    private final NanoClock clock;
    private final Runnable wakePoller;
    private final List<Link> links = new CopyOnWriteArrayList<>();

    private final List<CompletableFuture<Boolean>> closing = new ArrayList<>();

    /** The index of the URL that answered last, or -1. */
    private int workingUrl = -1;

    private String lastWarning = "";

    /**
     * Creates a network without connecting.
     *
     * @param seeds base URLs, each of which may lead to any node
     * @param apiKey the key that opens the relay, or empty
     * @param tls the CA certificates for HTTPS, or null for those that the JDK trusts
     * @param wakePoller called by other threads when the polling thread has work
     * @throws GrapeException with {@code AUTHENTICATION_FAILED} if the key cannot be an HTTP header
     */
    public RelayNetwork(
            List<String> seeds, byte[] apiKey, @Nullable TlsContext tls, NanoClock clock, Runnable wakePoller) {
        String key = new String(apiKey, StandardCharsets.ISO_8859_1);
        if (!key.matches("[ -~]*")) {
            throw new GrapeException(
                    ErrorCode.AUTHENTICATION_FAILED,
                    "the API key has characters other than printable ASCII; check its source");
        }
        this.seeds = List.copyOf(seeds);
        this.urls = seeds.stream().map(RelayUrl::parse).toList();
        this.clock = clock;
        this.wakePoller = wakePoller;
        HttpClient.Builder builder = HttpClient.newBuilder();
        this.http = (tls == null ? builder : builder.sslContext(tls.httpsClientContext())).build();
        this.handshake = http.newWebSocketBuilder().connectTimeout(HANDSHAKE_TIMEOUT);
        if (!key.isEmpty()) {
            handshake.header("api-key", key);
        }
    }

    @Override
    public NodeLink open(String endpoint) {
        int seed = seeds.indexOf(endpoint);
        Link link = seed < 0 ? new Link(endpoint, Math.max(0, workingUrl)) : new Link(null, seed);
        links.add(link);
        return link;
    }

    @Override
    public int poll(MessageHandler handler, int limit) {
        int work = 0;
        for (Link link : links) {
            work += link.poll(handler, limit);
        }
        return work;
    }

    @Override
    public @Nullable String problem() {
        for (Link link : links) {
            GrapeException problem = link.problem;
            if (problem != null) {
                return problem.getMessage();
            }
        }
        return null;
    }

    @Override
    public boolean isFailed() {
        return false;
    }

    @Override
    public void close() {
        links.forEach(Link::close);
        closing.forEach(CompletableFuture::join);
        http.shutdownNow();
    }

    private final class Link implements NodeLink {
        /** The member's endpoint, or null for a seed. */
        private final @Nullable String member;

        private int urlIndex;
        private @Nullable RelaySocket socket;
        private boolean isEstablished;
        private long nextAttemptNs = clock.nanoTime();
        private long lostSockets;
        private volatile @Nullable GrapeException problem;

        /** The message that is being sent in fragments, or null. */
        private @Nullable UnsafeBuffer large;

        private int largeOffset;

        Link(@Nullable String member, int urlIndex) {
            this.member = member;
            this.urlIndex = urlIndex;
            this.problem = member == null ? urls.get(urlIndex).silence() : null;
        }

        int poll(MessageHandler handler, int limit) {
            RelaySocket current = socket;
            if (current == null) {
                return connectIfDue();
            }
            // Read first, so that the frames before the end are delivered.
            boolean hasEnded = current.hasEnded();
            if (!isEstablished && current.wasOpened()) {
                isEstablished = true;
                workingUrl = urlIndex;
                problem = null;
            }
            int work = current.poll(handler, limit);
            if (hasEnded) {
                onEnded(current.refusal());
                work++;
            }
            return work;
        }

        private int connectIfDue() {
            if (clock.nanoTime() - nextAttemptNs < 0 || !links.contains(this)) {
                return 0;
            }
            nextAttemptNs = clock.nanoTime() + REOPEN_DELAY_NS;
            socket = new RelaySocket(clock, wakePoller);
            socket.connect(handshake, urls.get(urlIndex).socketTo(member));
            return 1;
        }

        private void onEnded(@Nullable Throwable refusal) {
            disconnect();
            lostSockets++;
            if (refusal != null) {
                GrapeException explained = urls.get(urlIndex).explain(refusal);
                problem = explained;
                // Until a URL has worked, the caller receives the error.
                String message = String.valueOf(explained.getMessage());
                if (workingUrl >= 0 && !message.equals(lastWarning)) {
                    lastWarning = message;
                    LOG.warn("Connection failed, will retry: {}", message);
                }
            }
            if (member != null) {
                urlIndex = (urlIndex + 1) % urls.size();
            }
        }

        private void disconnect() {
            if (socket != null) {
                closing.removeIf(CompletableFuture::isDone);
                closing.add(socket.close());
            }
            socket = null;
            isEstablished = false;
            large = null;
        }

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            if (length > MessageLimits.MAX_REQUEST_BYTES) {
                return SendOutcome.TOO_LONG;
            }
            if (socket == null || !isEstablished) {
                return SendOutcome.NOT_CONNECTED;
            }
            // A short message may exceed the window a little, so that pings overtake fragments.
            boolean isLarge = length > RelayProtocol.MAX_FRAME_BYTES;
            if (isLarge ? isSending() : socket.windowBytes() < -2L * RelayProtocol.MAX_FRAME_BYTES) {
                return SendOutcome.BACK_PRESSURED;
            }
            byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            if (isLarge) {
                large = new UnsafeBuffer(copy);
                largeOffset = 0;
            } else {
                socket.send(copy);
            }
            return SendOutcome.SENT;
        }

        @Override
        public int doSendWork() {
            int work = 0;
            for (; large != null && socket != null && socket.windowBytes() > 0; work++) {
                int length =
                        Math.min(large.capacity() - largeOffset, RelayProtocol.MAX_FRAME_BYTES - FRAGMENT_HEADER_BYTES);
                byte[] bytes = new byte[FRAGMENT_HEADER_BYTES + length];
                UnsafeBuffer frame = new UnsafeBuffer(bytes);
                new FragmentEncoder()
                        .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                        .totalLength(large.capacity())
                        .dataOffset(largeOffset)
                        .putData(large, largeOffset, length);
                // Every request starts with its session id and correlation id, as a fragment does.
                frame.putBytes(BODY_OFFSET, large, BODY_OFFSET, 2 * Long.BYTES);
                socket.send(bytes);
                largeOffset += length;
                if (largeOffset == large.capacity()) {
                    large = null;
                }
            }
            return work;
        }

        @Override
        public boolean isSending() {
            return large != null;
        }

        @Override
        public boolean isConnected() {
            return isEstablished;
        }

        /** A closed socket says as much as an ICMP error: the session is over, and its requests should go elsewhere. */
        @Override
        public long portUnreachableCount() {
            return lostSockets;
        }

        @Override
        public @Nullable GrapeException failure() {
            GrapeException current = problem;
            return current == null || current.code() == ErrorCode.TIMED_OUT ? null : current;
        }

        @Override
        public void close() {
            links.remove(this);
            disconnect();
        }
    }
}
