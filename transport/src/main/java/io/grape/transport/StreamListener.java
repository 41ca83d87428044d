package io.grape.transport;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.grape.platform.HotPath;
import io.grape.transport.driver.BufferSpace;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.LocalConnections;
import io.grape.transport.driver.Refusal;
import io.grape.transport.driver.StreamGate;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsStream;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections to one stream of a node, and delivers their messages.
 *
 * <p>A peer is authenticated by its TLS handshake, and a client while it has a session. Any other connection is closed
 * after {@link Connection#HANDSHAKE_TIMEOUT_NS} or {@link #MAX_UNAUTHENTICATED_BYTES}. Peers in plain text have no
 * connection state, so their streams survive a restart of the receiver. Confined to the polling thread.
 */
final class StreamListener implements AutoCloseable {
    static final int MAX_UNAUTHENTICATED_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(StreamListener.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final DriverHandle driver;
    private final StreamGate gate;
    private final StreamSpec spec;
    private final @Nullable InetSocketAddress address;
    private final MessageAdapter adapter;
    private final int maxMessageLength;
    private final NanoClock clock;
    private final SecureRandom random = new SecureRandom();
    private final Int2ObjectHashMap<Sender> bySessionId = new Int2ObjectHashMap<>();
    private final List<Sender> senders = new ArrayList<>();
    private final MessageHandler onMessage = this::onMessage;
    private final AtomicLong tlsFailures = new AtomicLong();
    private final AtomicLong remoteReplies = new AtomicLong();
    private MessageHandler handler = MessageHandler.DISCARD;
    private IntConsumer disconnectListener = sessionId -> {};
    private @Nullable Sender current;
    private long lastLogNs;

    /** @param address the subscription's address, or null for IPC */
    StreamListener(
            DriverHandle driver,
            StreamSpec spec,
            @Nullable InetSocketAddress address,
            Subscription subscription,
            int maxMessageLength,
            NanoClock clock) {
        this.driver = driver;
        this.gate = driver.ports().gate();
        this.spec = spec;
        this.address = address;
        this.maxMessageLength = maxMessageLength;
        this.clock = clock;
        this.lastLogNs = clock.nanoTime() - LOG_INTERVAL_NS;
        this.adapter =
                new MessageAdapter(subscription, spec.tls() == null ? maxMessageLength : TlsStream.MAX_RECORD_BYTES);
        adapter.onAvailableImage(this::onAvailable);
        adapter.onUnavailableImage(this::onUnavailable);
    }

    private void onAvailable(Image image) {
        if (!spec.isDuplex()) {
            gate.onAuthenticated(spec.streamId(), image.sessionId());
            return;
        }
        Sender sender = new Sender(image);
        bySessionId.put(image.sessionId(), sender);
        senders.add(sender);
        sender.openResponses();
    }

    private void onUnavailable(int sessionId) {
        Sender sender = bySessionId.remove(sessionId);
        if (sender != null) {
            senders.remove(sender);
            sender.close();
        }
        if (address != null) {
            gate.remove(spec.streamId(), sessionId);
        }
        disconnectListener.accept(sessionId);
    }

    /** Sets the listener for the Aeron session ids of senders that have gone. */
    void onDisconnect(IntConsumer listener) {
        disconnectListener = listener;
    }

    /** Delivers messages, advances new connections, and returns the work count. */
    @HotPath
    int poll(MessageHandler messageHandler, int fragmentLimit) {
        handler = messageHandler;
        int workCount = adapter.poll(spec.isDuplex() ? onMessage : messageHandler, fragmentLimit);
        current = null;
        for (int i = 0; i < senders.size(); i++) {
            workCount += senders.get(i).doWork();
        }
        return workCount;
    }

    @HotPath
    private boolean onMessage(DirectBuffer message, int offset, int length, int sessionId) {
        Sender sender = bySessionId.get(sessionId);
        current = sender;
        if (sender != null && sender.isClosed) {
            return true;
        }
        return sender != null
                && sender.connection != null
                && sender.connection.receive(message, offset, length, sessionId, handler);
    }

    /** Encrypts the accepted responses, and returns the work count. */
    @HotPath
    int flush() {
        int workCount = 0;
        for (int i = 0; spec.tls() != null && i < senders.size(); i++) {
            Connection connection = senders.get(i).connection;
            workCount += connection == null ? 0 : connection.flush();
        }
        return workCount;
    }

    /** Returns the cluster id of the message that is being delivered. */
    @HotPath
    long senderClusterId() {
        return current != null && current.connection instanceof TlsConnection tls
                ? tls.senderClusterId()
                : adapter.reservedValue();
    }

    /** See {@link NodeStreams#openEgress}. */
    ClientEgress openEgress(boolean isAuthenticated, ReplyBudget budget) {
        Sender sender = Objects.requireNonNull(current, "no request is being delivered");
        if (isAuthenticated) {
            sender.retain();
        }
        DriverHandle localClient = driver.localConnections().clientOf(sender.image);
        sender.isLocal = localClient != null;
        return new EgressPublisher(
                Objects.requireNonNull(sender.connection),
                budget,
                () -> sender.equals(current),
                localClient == null ? remoteReplies::incrementAndGet : localClient::wakePoller,
                isAuthenticated ? sender::release : () -> {});
    }

    /** Returns whether every connection is known to come from a {@linkplain LocalConnections local client}. */
    @HotPath
    boolean areAllSendersLocal() {
        for (int i = 0; i < senders.size(); i++) {
            if (!senders.get(i).isLocal && !senders.get(i).isClosed) {
                return false;
            }
        }
        return true;
    }

    /** Returns how often replies were offered to clients other than local ones. Thread-safe. */
    @HotPath
    long remoteReplies() {
        return remoteReplies.get();
    }

    /** Thread-safe. */
    long tlsFailures() {
        return tlsFailures.get();
    }

    MessageAdapter adapter() {
        return adapter;
    }

    @Override
    public void close() {
        senders.forEach(Sender::close);
        adapter.close();
    }

    /** One accepted connection. */
    private final class Sender {
        private final Image image;
        private long registrationId = Aeron.NULL_VALUE;
        private @Nullable Connection connection;
        private int authentications;
        private long deadlineNs = clock.nanoTime() + Connection.HANDSHAKE_TIMEOUT_NS;
        private long positionLimit = MAX_UNAUTHENTICATED_BYTES;
        private boolean isLocal;
        private boolean isClosed;

        Sender(Image image) {
            this.image = image;
        }

        void openResponses() {
            int termLength = Math.min(
                    image.termBufferLength(), spec.isClient() ? spec.termLength() : BufferSpace.SHORT_TERM_LENGTH);
            if (address == null && !driver.space().fitsClient(BufferSpace.streamBytes(termLength))) {
                abort(Refusal.NO_MEMORY.description() + ": " + driver.space());
                return;
            }
            // Only the true source of the requests learns the session id, and so can ask for the responses.
            String channel = Channels.responseUri(spec.endpoint(), image, termLength, random.nextInt());
            registrationId = driver.aeron().asyncAddPublication(channel, StreamId.EGRESS);
            driver.idle().wake();
        }

        @HotPath
        int doWork() {
            boolean isSettled = isClosed || (authentications > 0 && connection != null && connection.failure() == null);
            return isSettled ? 0 : advance();
        }

        private int advance() {
            Exception failure = connection == null ? null : connection.failure();
            if (failure != null) {
                tlsFailures.incrementAndGet();
                abort("TLS failed: " + failure.getMessage());
            } else if (connection != null && !spec.isClient() && connection.isConnected()) {
                retain();
            } else if (clock.nanoTime() - deadlineNs >= 0 || (!image.isClosed() && image.position() > positionLimit)) {
                close();
            } else {
                return connection == null ? pollRegistration() : 0;
            }
            return 1;
        }

        private int pollRegistration() {
            Publication publication;
            try {
                publication = driver.aeron().getPublication(registrationId);
            } catch (AeronException e) {
                registrationId = Aeron.NULL_VALUE;
                abort("cannot open the response stream: " + e.getMessage());
                return 1;
            }
            if (publication == null) {
                return 0;
            }
            TlsContext tls = spec.tls();
            connection = tls == null
                    ? new Connection(publication, () -> 0)
                    : new TlsConnection(
                            publication,
                            () -> 0,
                            TlsStream.start(tls, null, !spec.isClient(), driver::wakePoller),
                            maxMessageLength,
                            clock);
            if (address != null) {
                driver.ports().announce(address, Channels.resolve(image.sourceIdentity()), image, publication);
            }
            return 1;
        }

        void retain() {
            if (authentications++ == 0 && address != null) {
                gate.onAuthenticated(spec.streamId(), image.sessionId());
            }
        }

        void release() {
            authentications--;
            deadlineNs = clock.nanoTime() + Connection.HANDSHAKE_TIMEOUT_NS;
            // Requests of the closed session may still be in transit.
            positionLimit = Long.MAX_VALUE;
        }

        private void abort(String reason) {
            if (clock.nanoTime() - lastLogNs >= LOG_INTERVAL_NS) {
                lastLogNs = clock.nanoTime();
                LOG.warn(
                        "Connection closed: source={} streamId={} reason={}",
                        image.sourceIdentity(),
                        spec.streamId(),
                        reason);
            }
            close();
        }

        void close() {
            if (isClosed) {
                return;
            }
            isClosed = true;
            if (address != null) {
                gate.close(spec.streamId(), image.sessionId());
            }
            if (connection != null) {
                connection.close();
                connection = null;
            } else if (registrationId != Aeron.NULL_VALUE && !driver.aeron().isClosed()) {
                driver.aeron().asyncRemovePublication(registrationId);
            }
        }
    }
}
