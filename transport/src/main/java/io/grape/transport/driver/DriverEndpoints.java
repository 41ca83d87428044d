package io.grape.transport.driver;

import io.aeron.CommonContext;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.StatusMessageFlyweight;
import io.grape.platform.HotPath;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.agrona.SystemUtil;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channel endpoints of a driver that one thread runs. They register their sockets with its {@link DriverSelector}, and switch to
 * native reads and batched writes once they are busy. Confined to the driver's thread after {@link #install}.
 */
final class DriverEndpoints {
    /**
     * Number of datagrams on a socket before a {@link DatagramReader} or {@link DatagramBatch} is created, so that
     * startup and short-lived clients avoid the cost of native linking.
     */
    private static final int NATIVE_IO_THRESHOLD = 200;

    private static final Logger LOG = LoggerFactory.getLogger(DriverEndpoints.class);

    private final DriverSelector selector;
    private final List<DatagramBatch> batches = new ArrayList<>();
    private long receivedBytes;
    private boolean isSendingResponse;

    DriverEndpoints(DriverSelector selector) {
        this.selector = selector;
    }

    /** Configures a driver to use these endpoints. Must be called before the driver is launched. */
    void install(MediaDriver.Context context, PortUnreachableTracker portTracker, SharedPorts ports) {
        context.receiveChannelEndpointSupplier((channel, dispatcher, status, driverContext) ->
                        new ReceiveEndpoint(ports, channel, dispatcher, status, driverContext))
                .sendChannelEndpointSupplier((channel, status, driverContext) ->
                        new SendEndpoint(portTracker, channel, status, driverContext));
        SharedPorts.install(
                context,
                (channel, status, driverContext) ->
                        new BatchingResponseEndpoint(ports, channel, status, driverContext));
    }

    /** Returns the total bytes received, except control frames on receive sockets. Driver thread only. */
    @HotPath
    long receivedBytes() {
        return receivedBytes;
    }

    /**
     * Flushes datagram batches that have stopped growing. The driver thread must call this after each duty cycle.
     *
     * @return whether any batch was deferred to the next duty cycle, or a long response is being sent
     */
    @HotPath
    boolean onDutyCycleEnd() {
        boolean hasPendingBatch = isSendingResponse;
        isSendingResponse = false;
        for (int i = 0; i < batches.size(); i++) {
            hasPendingBatch |= batches.get(i).onDutyCycleEnd();
        }
        return hasPendingBatch;
    }

    /** Wraps the idle strategy of a shared-mode driver so that {@link #onDutyCycleEnd} runs after each duty cycle. */
    IdleStrategy withBatchFlush(IdleStrategy idle) {
        return new IdleStrategy() {
            @Override
            public void idle(int workCount) {
                idle.idle(onDutyCycleEnd() ? 1 : workCount);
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

    /** Receive channel endpoint that adds NAK backoff and allocation-free reads. */
    private final class ReceiveEndpoint extends ListeningEndpoint {
        private final NakBackoff nakBackoff = new NakBackoff();
        private final NanoClock clock;
        private volatile @Nullable DatagramReader reader;
        private long datagramCount;

        ReceiveEndpoint(
                SharedPorts ports,
                UdpChannel channel,
                DataPacketDispatcher dispatcher,
                AtomicCounter statusIndicator,
                MediaDriver.Context context) {
            super(ports, channel, dispatcher, statusIndicator, context);
            this.clock = context.nanoClock();
        }

        @Override
        @HotPath
        public void sendNakMessage(
                ImageConnection[] senders, int sessionId, int streamId, int termId, int termOffset, int length) {
            if (nakBackoff.tryAcquire(sessionId, streamId, termId, termOffset, clock.nanoTime())) {
                super.sendNakMessage(senders, sessionId, streamId, termId, termOffset, length);
            }
        }

        @Override
        public void openChannel() {
            super.openChannel();
            selector.register(receiveDatagramChannel());
        }

        @Override
        @HotPath
        public @Nullable InetSocketAddress read(ByteBuffer buffer) {
            InetSocketAddress sourceAddress = readSocket(buffer);
            if (sourceAddress != null) {
                // The heartbeats of many clients would never let a burst end.
                receivedBytes += buffer.position() > StatusMessageFlyweight.HEADER_LENGTH ? buffer.position() : 0;
                if (++datagramCount == NATIVE_IO_THRESHOLD) {
                    createReaderAsync();
                }
            }
            return sourceAddress;
        }

        @HotPath
        private @Nullable InetSocketAddress readSocket(ByteBuffer buffer) {
            DatagramReader nativeReader = reader;
            if (nativeReader == null || !receiveDatagramChannel().isOpen()) {
                return super.read(buffer);
            }
            InetSocketAddress sourceAddress = nativeReader.receive(buffer);
            return nativeReader.isErrorCheckDue() ? super.read(buffer) : sourceAddress;
        }

        private void createReaderAsync() {
            if (udpChannel().protocolFamily() == StandardProtocolFamily.INET && DatagramReader.isAvailable()) {
                Thread.ofPlatform().daemon().name("grape-link-recvfrom").start(this::createReader);
            }
        }

        private void createReader() {
            try {
                reader = DatagramReader.of(receiveDatagramChannel());
            } catch (ReflectiveOperationException e) {
                LOG.info("Native recvfrom unavailable, falling back to DatagramChannel: {}", e.toString());
            }
        }
    }

    /** Sends datagrams individually, and through a {@link DatagramBatch} once enough of them could have used one. */
    private final class LazyBatch {
        private final ToIntFunction<ByteBuffer> sender;
        private final Supplier<@Nullable DatagramChannel> socket;
        private final Supplier<@Nullable InetSocketAddress> destination;
        private final int mtuLength;
        private volatile @Nullable SegmentOffload offload;
        private @Nullable DatagramBatch batch;
        private long batchableDatagrams;

        LazyBatch(
                ToIntFunction<ByteBuffer> sender,
                Supplier<@Nullable DatagramChannel> socket,
                Supplier<@Nullable InetSocketAddress> destination,
                int mtuLength) {
            this.sender = sender;
            this.socket = socket;
            this.destination = destination;
            this.mtuLength = mtuLength;
        }

        @HotPath
        int send(ByteBuffer datagram) {
            if (batch != null) {
                return batch.send(datagram);
            }
            if (DatagramBatch.canStartBatch(datagram.remaining(), mtuLength)
                    && ++batchableDatagrams >= NATIVE_IO_THRESHOLD) {
                tryEnableBatching();
            }
            return sender.applyAsInt(datagram);
        }

        @HotPath
        boolean flush() {
            return batch == null || batch.flush();
        }

        private void tryEnableBatching() {
            SegmentOffload segmenter = offload;
            if (segmenter != null) {
                batch = new DatagramBatch(sender, segmenter, mtuLength);
                batches.add(batch);
            } else if (batchableDatagrams == NATIVE_IO_THRESHOLD && DatagramReader.isAvailable()) {
                Thread.ofPlatform().daemon().name("grape-link-setsockopt").start(this::createOffload);
            }
        }

        private void createOffload() {
            try {
                offload = new SegmentOffload(Objects.requireNonNull(socket.get()), destination);
            } catch (ReflectiveOperationException e) {
                LOG.info("UDP segmentation offload unavailable, sending datagrams individually: {}", e.toString());
            }
        }

        void close() {
            if (batch != null) {
                batches.remove(batch);
                batch.close();
                batch = null;
            }
        }
    }

    /** Response endpoint that batches consecutive datagrams to the same client. */
    private final class BatchingResponseEndpoint extends ResponseEndpoint {
        private final LazyBatch batch;
        private final int mtuLength;
        private InetSocketAddress client = new InetSocketAddress(0);

        BatchingResponseEndpoint(
                SharedPorts ports, UdpChannel channel, AtomicCounter statusIndicator, MediaDriver.Context context) {
            super(ports, channel, statusIndicator, context);
            this.mtuLength = context.mtuLength();
            this.batch = new LazyBatch(
                    datagram -> super.transmit(datagram, client), this::sharedSocket, () -> client, mtuLength);
        }

        @Override
        @HotPath
        int transmit(ByteBuffer datagram, InetSocketAddress destination) {
            if (!destination.equals(client) && !batch.flush()) {
                return 0;
            }
            client = destination;
            int sentBytes = batch.send(datagram);
            isSendingResponse |= sentBytes >= mtuLength;
            return sentBytes;
        }

        @Override
        public void close() {
            batch.close();
            super.close();
        }
    }

    /** Send channel endpoint that batches datagrams. */
    private final class SendEndpoint extends PortUnreachableTracker.Endpoint {
        private final LazyBatch batch;

        SendEndpoint(
                PortUnreachableTracker portTracker,
                UdpChannel channel,
                AtomicCounter statusIndicator,
                MediaDriver.Context context) {
            super(portTracker, channel, statusIndicator, context);
            String mtu = channel.channelUri().get(CommonContext.MTU_LENGTH_PARAM_NAME);
            // The streams to a node share this endpoint, and the one with the shortest datagrams may have opened it.
            int mtuLength = Math.max(context.mtuLength(), mtu == null ? 0 : (int) SystemUtil.parseSize("mtu", mtu));
            this.batch = new LazyBatch(super::send, () -> sendDatagramChannel, () -> null, mtuLength);
        }

        @Override
        @HotPath
        public int send(ByteBuffer buffer) {
            return batch.send(buffer);
        }

        @Override
        public void close() {
            batch.close();
            super.close();
        }

        @Override
        @HotPath
        public @Nullable InetSocketAddress read(ByteBuffer buffer) {
            InetSocketAddress sourceAddress = super.read(buffer);
            receivedBytes += sourceAddress != null ? buffer.position() : 0;
            return sourceAddress;
        }

        @Override
        public void openChannel() {
            super.openChannel();
            selector.register(receiveDatagramChannel());
        }
    }
}
