package io.grape.transport.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.grape.platform.HotPath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/**
 * Counts ICMP port unreachable errors (RFC 792; RFC 1122, section 4.1.3.1) for each send channel endpoint of an
 * embedded driver. Aeron receives these errors on its connected sockets but ignores them.
 *
 * <p>Such an error is the earliest indication that a remote process has exited. It is only a hint, because ICMP
 * messages can be lost, filtered or forged.
 *
 * <p>Counts are updated by the driver's sender and may be read from any thread.
 */
final class PortUnreachableTracker {
    /** Counter for sockets that are not tracked. */
    static final LongSupplier ALWAYS_ZERO = () -> 0;

    private final Map<Integer, LongSupplier> byChannelStatusId = new ConcurrentHashMap<>();

    /** Configures a driver to use counting endpoints. Must be called before the driver is launched. */
    void install(MediaDriver.Context context) {
        context.sendChannelEndpointSupplier(
                (channel, status, driverContext) -> new Endpoint(this, channel, status, driverContext));
    }

    /** Returns the error counter of the endpoint with the given channel status id. */
    LongSupplier counterFor(int channelStatusId) {
        return byChannelStatusId.getOrDefault(channelStatusId, ALWAYS_ZERO);
    }

    /** Send channel endpoint that counts port unreachable errors while polling for status messages. */
    static class Endpoint extends DrainingSendEndpoint {
        /** Debian maps a machine's own name to this address; see the Debian Reference, section 5.1.1. */
        private static final InetAddress OWN_NAME = new InetSocketAddress("127.0.1.1", 0).getAddress();

        private final PortUnreachableTracker tracker;
        private final int channelStatusId;
        private final AtomicLong errorCount = new AtomicLong();
        private final LongSupplier errorCountSupplier = errorCount::get;

        Endpoint(
                PortUnreachableTracker tracker,
                UdpChannel channel,
                AtomicCounter statusIndicator,
                MediaDriver.Context context) {
            super(channel, statusIndicator, context);
            this.tracker = tracker;
            this.channelStatusId = statusIndicator.id();
        }

        @Override
        public void openChannel() {
            super.openChannel();
            tracker.byChannelStatusId.put(channelStatusId, errorCountSupplier);
        }

        @Override
        @HotPath
        public @Nullable InetSocketAddress read(ByteBuffer buffer) {
            DatagramChannel socket = receiveDatagramChannel();
            buffer.clear();
            try {
                return socket.isOpen() ? (InetSocketAddress) socket.receive(buffer) : null;
            } catch (PortUnreachableException e) {
                errorCount.incrementAndGet();
                return null;
            } catch (IOException e) {
                // Any other error caused by an earlier send, such as "no route to host".
                onSendError(e, connectAddress, errorHandler);
                return null;
            }
        }

        /**
         * Treats unroutable datagrams as lost. Otherwise Aeron would retry, and get an exception, on every duty
         * cycle.
         */
        @Override
        @HotPath
        public int send(ByteBuffer buffer) {
            DatagramChannel socket = sendDatagramChannel;
            boolean isToOwnName = connectAddress != null && OWN_NAME.equals(connectAddress.getAddress());
            if (socket == null || (!socket.isConnected() && !isToOwnName)) {
                return super.send(buffer);
            }
            try {
                // A node that listens on all addresses replies from 127.0.0.1, which a connected socket would discard.
                return isToOwnName ? socket.disconnect().send(buffer, connectAddress) : socket.write(buffer);
            } catch (PortUnreachableException e) {
                return 0;
            } catch (IOException e) {
                onSendError(e, connectAddress, errorHandler);
                return buffer.remaining();
            }
        }

        @Override
        public void close() {
            tracker.byChannelStatusId.remove(channelStatusId, errorCountSupplier);
            super.close();
        }
    }
}
