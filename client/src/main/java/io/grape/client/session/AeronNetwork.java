package io.grape.client.session;

import io.aeron.Aeron;
import io.grape.transport.Channels;
import io.grape.transport.MessageAdapter;
import io.grape.transport.MessageHandler;
import io.grape.transport.PeerPublisher;
import io.grape.transport.SendOutcome;
import io.grape.transport.StreamId;
import io.grape.transport.driver.DriverHandle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The Aeron implementation of {@link ClientNetwork}.
 *
 * <p>One UDP subscription on an ephemeral port receives the replies of all remote nodes. A node that shares the
 * client's media driver is reached over IPC. All clients of a driver share the IPC channel, so each needs its own
 * response stream id.
 */
public final class AeronNetwork implements ClientNetwork {
    /** Aeron limits a message to one eighth of the term length, so requests above 256 KiB are fragmented. */
    private static final int REQUEST_TERM_LENGTH = 2 * 1024 * 1024;

    private static final long CLOSE_LINGER_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int MAX_REPLY_LENGTH = 16 * 1024 * 1024;

    private final DriverHandle driver;
    private final MessageAdapter replies;
    private final @Nullable MessageAdapter ipcReplies;
    private final int responseStreamId;
    private final NanoClock clock;
    private @Nullable String responseChannel;
    private boolean isClosed;

    private AeronNetwork(
            DriverHandle driver,
            MessageAdapter replies,
            @Nullable MessageAdapter ipcReplies,
            int responseStreamId,
            NanoClock clock) {
        this.driver = driver;
        this.replies = replies;
        this.ipcReplies = ipcReplies;
        this.responseStreamId = responseStreamId;
        this.clock = clock;
    }

    /**
     * Opens the reply subscriptions.
     *
     * @param driver the media driver, which is closed with this network
     * @param responseHost local host name or address that the nodes can reach
     * @param withIpc whether to subscribe over IPC as well
     * @param responseStreamId stream id for replies; with IPC, must be unique among the driver's clients
     * @param clock monotonic clock
     */
    public static AeronNetwork open(
            DriverHandle driver, String responseHost, boolean withIpc, int responseStreamId, NanoClock clock) {
        Aeron aeron = driver.aeron();
        String channel = Channels.subscriptionUri(responseHost + ":0");
        MessageAdapter replies = new MessageAdapter(aeron.addSubscription(channel, responseStreamId), MAX_REPLY_LENGTH);
        MessageAdapter ipcReplies = withIpc
                ? new MessageAdapter(aeron.addSubscription(Channels.IPC, responseStreamId), MAX_REPLY_LENGTH)
                : null;
        return new AeronNetwork(driver, replies, ipcReplies, responseStreamId, clock);
    }

    @Override
    public NodeLink open(String endpoint) {
        String channel = endpoint.equals(IPC_ENDPOINT)
                ? Channels.IPC + "?term-length=" + REQUEST_TERM_LENGTH
                : Channels.publicationUri(endpoint, REQUEST_TERM_LENGTH);
        PeerPublisher publisher = new PeerPublisher(driver, attempt -> channel, StreamId.INGRESS, clock);
        return new NodeLink() {
            @Override
            public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
                return publisher.offer(buffer, offset, length);
            }

            @Override
            public int doSendWork() {
                return publisher.doSendWork();
            }

            @Override
            public boolean isSending() {
                return publisher.hasQueuedMessages();
            }

            @Override
            public long portUnreachableCount() {
                return publisher.portUnreachableCount();
            }

            @Override
            public void close() {
                publisher.close();
            }
        };
    }

    @Override
    public @Nullable String responseChannel(String endpoint) {
        if (endpoint.equals(IPC_ENDPOINT)) {
            return Channels.IPC;
        }
        if (responseChannel == null) {
            responseChannel = replies.resolvedChannel();
        }
        return responseChannel;
    }

    @Override
    public int responseStreamId() {
        return responseStreamId;
    }

    @Override
    public int poll(MessageHandler handler, int limit) {
        int work = driver.doWork() + replies.poll(handler, limit);
        return ipcReplies == null ? work : work + ipcReplies.poll(handler, limit);
    }

    @Override
    public boolean isFailed() {
        return driver.aeron().isClosed();
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            if (driver.isEmbedded()) {
                // Give the embedded driver time to send the session close messages before it shuts down.
                driver.idle().disableDeepIdle();
                driver.doWork();
                LockSupport.parkNanos(CLOSE_LINGER_NS);
            }
            CloseHelper.closeAll(replies, ipcReplies, driver);
        }
    }
}
