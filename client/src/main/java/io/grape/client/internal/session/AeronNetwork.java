package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.transport.Channels;
import io.grape.transport.MessageHandler;
import io.grape.transport.PeerPublisher;
import io.grape.transport.SendOutcome;
import io.grape.transport.StreamId;
import io.grape.transport.StreamSpec;
import io.grape.transport.TransportConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.tls.TlsContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The Aeron implementation of {@link ClientNetwork}.
 *
 * <p>Each node replies on a response channel that the client opens, so the client needs no reachable address. A node
 * that shares the client's media driver is reached over IPC, without TLS.
 */
public final class AeronNetwork implements ClientNetwork {
    private static final long CLOSE_LINGER_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final DriverHandle driver;
    private final @Nullable TlsContext tls;
    private final NanoClock clock;
    private final List<Link> links = new ArrayList<>();
    private boolean isClosed;

    /**
     * @param driver the media driver, which is closed with this network
     * @param tls the certificates that nodes are verified against, or null for plain text
     * @param clock monotonic clock
     */
    public AeronNetwork(DriverHandle driver, @Nullable TlsContext tls, NanoClock clock) {
        this.driver = driver;
        this.tls = tls;
        this.clock = clock;
    }

    @Override
    public NodeLink open(String endpoint) {
        boolean isIpc = endpoint.equals(IPC_ENDPOINT);
        var spec = new StreamSpec(
                isIpc ? Channels.IPC : endpoint,
                StreamId.INGRESS,
                TransportConfig.DEFAULT_CLIENT_TERM_LENGTH,
                isIpc ? null : tls);
        Link link = new Link(new PeerPublisher(driver, spec, () -> 0, clock));
        links.add(link);
        return link;
    }

    @Override
    public int poll(MessageHandler handler, int limit) {
        int work = 0;
        for (int i = links.size() - 1; i >= 0; i--) {
            if (links.get(i).isClosed) {
                links.remove(i).publisher.close();
            } else {
                work += links.get(i).publisher.maintain();
            }
        }
        work += driver.doWork();
        for (int i = 0; i < links.size(); i++) {
            work += links.get(i).publisher.poll(handler, limit);
        }
        return work;
    }

    @Override
    public boolean isFailed() {
        return driver.aeron().isClosed();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (driver) {
            links.forEach(link -> link.publisher.close());
            if (driver.isEmbedded()) {
                // Give the embedded driver time to send the session close messages before it shuts down.
                driver.idle().disableDeepIdle();
                driver.doWork();
                LockSupport.parkNanos(CLOSE_LINGER_NS);
            }
        }
    }

    private static final class Link implements NodeLink {
        private final PeerPublisher publisher;
        private boolean isClosed;

        Link(PeerPublisher publisher) {
            this.publisher = publisher;
        }

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            return publisher.offer(buffer, offset, length);
        }

        @Override
        public int doSendWork() {
            return publisher.sendFragments();
        }

        @Override
        public boolean isSending() {
            return publisher.hasQueuedMessages();
        }

        @Override
        public boolean isConnected() {
            return publisher.isConnected();
        }

        @Override
        public @Nullable GrapeException failure() {
            return publisher.failure();
        }

        @Override
        public long portUnreachableCount() {
            return publisher.portUnreachableCount();
        }

        /** Takes effect in the next poll, because the caller may be handling one of this link's replies. */
        @Override
        public void close() {
            isClosed = true;
        }
    }
}
