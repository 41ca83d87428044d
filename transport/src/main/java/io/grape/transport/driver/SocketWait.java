package io.grape.transport.driver;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.grape.codecs.FaultException;
import io.grape.codecs.HotPath;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the thread that does a driver's work sleeps: until a datagram lies in one of the driver's sockets, somebody wakes it, or the time
 * is over. The driver says when they are read, as ever.
 *
 * <p>A datagram that came before the wait ends it at once, and so does a wake: neither is lost. One thread waits; any thread adds and
 * wakes. Closed once that thread has stopped and the driver is closed.
 */
final class SocketWait implements AutoCloseable {
    /** A socket of a publication is read so often while nobody waits: what comes there is in no hurry, and seldom. */
    private static final long LOOK_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Datagrams of a socket after which a {@link DatagramReader} is made: a start, and a client that asks once, do not pay for it. */
    private static final int READER_AFTER = 200;

    private static final Logger LOG = LoggerFactory.getLogger(SocketWait.class);

    private final Selector selector;
    private final Consumer<SelectionKey> onReady = this::onReady;
    private long datagrams;
    private long waits;

    private SocketWait(Selector selector) {
        this.selector = selector;
    }

    /**
     * Opens one without sockets.
     *
     * @throws FaultException FAIL_NODE if the platform has no room for it
     */
    static SocketWait open() {
        try {
            return new SocketWait(Selector.open());
        } catch (IOException failed) {
            throw fault("cannot be opened", failed);
        }
    }

    /** Lets a driver that is about to start add each socket that it opens. */
    void watch(MediaDriver.Context context, ClosedPorts ports) {
        context.receiveChannelEndpointSupplier(Receiving::new)
                .sendChannelEndpointSupplier((channel, status, same) -> new Sending(ports, channel, status, same));
    }

    private void add(DatagramChannel channel, Object endpoint) {
        try {
            channel.register(selector, SelectionKey.OP_READ, endpoint);
        } catch (ClosedChannelException closed) {
            throw fault("a socket was closed while it was opened", closed);
        }
        selector.wakeup();
    }

    /**
     * Waits.
     *
     * @param longestNs rounded to whole milliseconds, at least one
     */
    @HotPath
    void await(long longestNs) {
        try {
            selector.select(onReady, Math.max(1, TimeUnit.NANOSECONDS.toMillis(longestNs)));
            waits++;
        } catch (IOException failed) {
            throw fault("cannot be waited for", failed);
        }
    }

    @HotPath
    private void onReady(SelectionKey key) {
        if (key.attachment() instanceof Sending sending) {
            sending.isReady = true;
        }
    }

    /** Returns how many datagrams of data were read so far. The thread that does the driver's work. */
    @HotPath
    long datagrams() {
        return datagrams;
    }

    /** Ends the wait, or the next one if there is none. */
    @HotPath
    void wake() {
        selector.wakeup();
    }

    private static FaultException fault(String what, IOException cause) {
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                ErrorCode.IO_FAILURE,
                "The sockets of the media driver: " + what + ": " + cause.getMessage(),
                cause);
    }

    @Override
    public void close() {
        try {
            selector.close();
        } catch (IOException failed) {
            throw fault("cannot be closed", failed);
        }
    }

    /** A socket on which data comes. */
    private final class Receiving extends ReceiveChannelEndpoint {
        private volatile @Nullable DatagramReader reader;
        private long received;

        Receiving(
                UdpChannel channel,
                DataPacketDispatcher dispatcher,
                AtomicCounter statusIndicator,
                MediaDriver.Context context) {
            super(channel, dispatcher, statusIndicator, context);
        }

        @Override
        public void openChannel() {
            super.openChannel();
            add(receiveDatagramChannel(), this);
        }

        @Override
        @HotPath
        public @Nullable InetSocketAddress receive(ByteBuffer buffer) {
            InetSocketAddress from = read(buffer);
            if (from != null) {
                datagrams++;
                if (++received == READER_AFTER) {
                    wantReader();
                }
            }
            return from;
        }

        @HotPath
        private @Nullable InetSocketAddress read(ByteBuffer buffer) {
            DatagramReader own = reader;
            if (own == null || !receiveDatagramChannel().isOpen()) {
                return super.receive(buffer);
            }
            InetSocketAddress from = own.receive(buffer);
            return own.isInDoubt() ? super.receive(buffer) : from;
        }

        private void wantReader() {
            if (udpChannel().protocolFamily() == StandardProtocolFamily.INET && DatagramReader.isAvailable()) {
                Thread.ofPlatform().daemon().name("grape-link-recvfrom").start(this::makeReader);
            }
        }

        private void makeReader() {
            try {
                reader = DatagramReader.of(receiveDatagramChannel());
            } catch (ReflectiveOperationException refused) {
                LOG.info("datagrams are read by the JDK, which makes some garbage: {}", refused.toString());
            }
        }
    }

    /** A socket on which receivers say how far they are and what they miss. */
    private final class Sending extends ClosedPorts.Endpoint {
        private final NanoClock clock;
        private boolean isReady;
        private long lookedNs;
        private long waitsSeen;

        Sending(ClosedPorts ports, UdpChannel channel, AtomicCounter statusIndicator, MediaDriver.Context context) {
            super(ports, channel, statusIndicator, context);
            this.clock = context.senderCachedNanoClock();
        }

        @Override
        @HotPath
        public @Nullable InetSocketAddress receive(ByteBuffer buffer) {
            long nowNs = clock.nanoTime();
            if (waitsSeen != waits) {
                // A wait is as good as a look: it has said whether there is anything.
                waitsSeen = waits;
                lookedNs = nowNs;
            }
            if (!isReady && nowNs - lookedNs < LOOK_NS) {
                return null;
            }
            lookedNs = nowNs;
            InetSocketAddress from = super.receive(buffer);
            isReady = from != null;
            return from;
        }

        @Override
        public void openChannel() {
            super.openChannel();
            add(receiveDatagramChannel(), this);
        }
    }
}
