package io.grape.transport.driver;

import io.aeron.CommonContext;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.SystemUtil;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks the thread that runs the media driver until a driver socket is readable, another thread wakes it, or a
 * timeout expires. The driver still performs the reads in its duty cycle.
 *
 * <p>A datagram or wakeup that arrives before the wait makes it return immediately. One thread waits; any thread may
 * register sockets or wake it. Close the selector only after that thread has stopped and the driver is closed.
 */
final class SocketWait implements AutoCloseable {
    /** Interval for polling send sockets while the driver is busy. Control messages are infrequent and not urgent. */
    private static final long LOOK_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /**
     * Number of datagrams on a socket before a {@link DatagramReader} or {@link DatagramBatch} is created, so that
     * startup and short-lived clients avoid the cost of native linking.
     */
    private static final int LINK_AFTER = 200;

    private static final Logger LOG = LoggerFactory.getLogger(SocketWait.class);

    private final Selector selector;
    private final Doorbell bell;
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final List<DatagramBatch> batches = new ArrayList<>();
    private long receivedBytes;
    private long waits;

    private SocketWait(Selector selector, Doorbell bell) {
        this.selector = selector;
        this.bell = bell;
    }

    /**
     * Opens a selector with no sockets registered.
     *
     * @throws FaultException with severity {@code FAIL_NODE} if the selector or its pipes cannot be opened
     */
    static SocketWait open() {
        Selector selector = null;
        try {
            selector = Selector.open();
            return new SocketWait(selector, new Doorbell(selector));
        } catch (IOException failed) {
            CloseHelper.quietClose(selector);
            throw fault("open failed", failed);
        }
    }

    /** Configures a driver to register its sockets with this selector. Must be called before the driver is launched. */
    void watch(MediaDriver.Context context, ClosedPorts ports) {
        context.receiveChannelEndpointSupplier(Receiving::new)
                .sendChannelEndpointSupplier((channel, status, same) -> new Sending(ports, channel, status, same));
    }

    private void add(DatagramChannel channel, Object endpoint) {
        try {
            channel.register(selector, SelectionKey.OP_READ, endpoint);
        } catch (ClosedChannelException closed) {
            throw fault("socket closed during registration", closed);
        }
        selector.wakeup();
    }

    /**
     * Blocks until a socket is readable, {@link #wake} is called or the timeout expires.
     *
     * @param longestNs timeout, rounded down to milliseconds with a minimum of 1 ms
     */
    @HotPath
    void await(long longestNs) {
        try {
            selector.select(onReady, Math.max(1, TimeUnit.NANOSECONDS.toMillis(longestNs)));
            waits++;
        } catch (IOException failed) {
            throw fault("select failed", failed);
        }
    }

    @HotPath
    private void onReady(SelectionKey key) {
        if (key.attachment() instanceof Sending sending) {
            sending.isReady = true;
        } else if (key.channel() instanceof Pipe.SourceChannel rung) {
            try {
                bell.answer(rung);
            } catch (IOException failed) {
                throw fault("cannot drain the wakeup pipe", failed);
            }
        }
    }

    /** Returns the total bytes received, including control messages. Driver thread only. */
    @HotPath
    long receivedBytes() {
        return receivedBytes;
    }

    /**
     * Flushes datagram batches that have stopped growing. The driver thread must call this after each duty cycle.
     *
     * @return whether any batch was deferred to the next duty cycle
     */
    @HotPath
    boolean endTurn() {
        boolean isGathering = false;
        for (int i = 0; i < batches.size(); i++) {
            isGathering |= batches.get(i).endTurn();
        }
        return isGathering;
    }

    /** Wraps the idle strategy of a shared-mode driver so that {@link #endTurn} runs after each duty cycle. */
    IdleStrategy endingTurns(IdleStrategy idle) {
        return new IdleStrategy() {
            @Override
            public void idle(int workCount) {
                idle.idle(endTurn() ? 1 : workCount);
            }

            @Override
            public void idle() {
                idle(0);
            }

            @Override
            public void reset() {
                idle.reset();
            }
        };
    }

    /** Ends the current wait, or the next one if none is in progress. */
    @HotPath
    void wake() {
        try {
            bell.ring();
        } catch (IOException failed) {
            throw fault("wakeup failed", failed);
        }
    }

    private static FaultException fault(String what, IOException cause) {
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                ErrorCode.IO_FAILURE,
                "media driver selector: " + what + ": " + cause.getMessage(),
                cause);
    }

    @Override
    public void close() {
        try (bell) {
            selector.close();
        } catch (IOException failed) {
            throw fault("close failed", failed);
        }
    }

    /** Receive channel endpoint that adds NAK backoff and allocation-free reads. */
    private final class Receiving extends ReceiveChannelEndpoint {
        private final PacedNaks naks = new PacedNaks();
        private final NanoClock clock;
        private volatile @Nullable DatagramReader reader;
        private long received;

        Receiving(
                UdpChannel channel,
                DataPacketDispatcher dispatcher,
                AtomicCounter statusIndicator,
                MediaDriver.Context context) {
            super(channel, dispatcher, statusIndicator, context);
            this.clock = context.nanoClock();
        }

        @Override
        @HotPath
        public void sendNakMessage(
                ImageConnection[] senders, int sessionId, int streamId, int termId, int termOffset, int length) {
            if (naks.isDue(sessionId, streamId, termId, termOffset, clock.nanoTime())) {
                super.sendNakMessage(senders, sessionId, streamId, termId, termOffset, length);
            }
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
                receivedBytes += buffer.position();
                if (++received == LINK_AFTER) {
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
                LOG.info("Native recvfrom unavailable, falling back to DatagramChannel: {}", refused.toString());
            }
        }
    }

    /** Send channel endpoint that batches datagrams and limits polling for status messages and NAKs. */
    private final class Sending extends ClosedPorts.Endpoint {
        private final NanoClock clock;
        private final int mtuLength;
        private volatile @Nullable SegmentOffload offload;
        private @Nullable DatagramBatch batch;
        private long longDatagrams;
        private boolean isReady;
        private long lookedNs;
        private long waitsSeen;

        Sending(ClosedPorts ports, UdpChannel channel, AtomicCounter statusIndicator, MediaDriver.Context context) {
            super(ports, channel, statusIndicator, context);
            this.clock = context.senderCachedNanoClock();
            String mtu = channel.channelUri().get(CommonContext.MTU_LENGTH_PARAM_NAME);
            this.mtuLength = mtu == null ? context.mtuLength() : (int) SystemUtil.parseSize("mtu", mtu);
        }

        @Override
        @HotPath
        public int send(ByteBuffer buffer) {
            if (batch != null) {
                return batch.send(buffer);
            }
            if (DatagramBatch.mayBegin(buffer.remaining(), mtuLength) && ++longDatagrams >= LINK_AFTER) {
                wantBatch();
            }
            return super.send(buffer);
        }

        private void wantBatch() {
            SegmentOffload made = offload;
            if (made != null) {
                batch = new DatagramBatch(super::send, made, mtuLength);
                batches.add(batch);
            } else if (longDatagrams == LINK_AFTER && DatagramReader.isAvailable()) {
                Thread.ofPlatform().daemon().name("grape-link-setsockopt").start(this::makeOffload);
            }
        }

        private void makeOffload() {
            try {
                offload = new SegmentOffload(sendDatagramChannel);
            } catch (ReflectiveOperationException refused) {
                LOG.info("UDP segmentation offload unavailable, sending datagrams individually: {}", refused.toString());
            }
        }

        @Override
        public void close() {
            if (batch != null) {
                batches.remove(batch);
                batch.close();
                batch = null;
            }
            super.close();
        }

        @Override
        @HotPath
        public @Nullable InetSocketAddress receive(ByteBuffer buffer) {
            long nowNs = clock.nanoTime();
            if (waitsSeen != waits) {
                // A select counts as a poll, because it reports whether the socket is readable.
                waitsSeen = waits;
                lookedNs = nowNs;
            }
            if (!isReady && nowNs - lookedNs < LOOK_NS) {
                return null;
            }
            lookedNs = nowNs;
            InetSocketAddress from = super.receive(buffer);
            isReady = from != null;
            receivedBytes += isReady ? buffer.position() : 0;
            return from;
        }

        @Override
        public void openChannel() {
            super.openChannel();
            add(receiveDatagramChannel(), this);
        }
    }
}
