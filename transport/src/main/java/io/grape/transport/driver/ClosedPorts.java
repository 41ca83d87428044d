package io.grape.transport.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.grape.platform.HotPath;
import java.io.IOException;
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
 * Counts, for each socket that an embedded driver sends from, how often the other host has answered that nobody listens (ICMP port
 * unreachable: RFC 792, RFC 1122 section 4.1.3.1). Aeron connects these sockets, so it is told, and drops the news.
 *
 * <p>It is the soonest sign that a process has ended, and no more than a sign: it can be lost, filtered or forged. The driver's sender
 * counts; any thread reads.
 */
final class ClosedPorts {
    /** Of a socket that is not ours to look at. */
    static final LongSupplier NEVER = () -> 0;

    private final Map<Integer, LongSupplier> byChannelStatusId = new ConcurrentHashMap<>();

    /** Lets a driver that is about to start send from sockets that count. */
    void watch(MediaDriver.Context context) {
        context.sendChannelEndpointSupplier((channel, status, same) -> new Endpoint(this, channel, status, same));
    }

    /** Returns the count of the socket that a publication with this channel status sends from. */
    LongSupplier refusals(int channelStatusId) {
        return byChannelStatusId.getOrDefault(channelStatusId, NEVER);
    }

    /** A socket of publications; what is read there are the receivers' status messages, and these errors. */
    static class Endpoint extends SendChannelEndpoint {
        private final ClosedPorts ports;
        private final int channelStatusId;
        private final AtomicLong refusals = new AtomicLong();
        private final LongSupplier count = refusals::get;

        Endpoint(ClosedPorts ports, UdpChannel channel, AtomicCounter statusIndicator, MediaDriver.Context context) {
            super(channel, statusIndicator, context);
            this.ports = ports;
            this.channelStatusId = statusIndicator.id();
        }

        @Override
        public void openChannel() {
            super.openChannel();
            ports.byChannelStatusId.put(channelStatusId, count);
        }

        @Override
        @HotPath
        public @Nullable InetSocketAddress receive(ByteBuffer buffer) {
            DatagramChannel socket = receiveDatagramChannel();
            buffer.clear();
            try {
                return socket.isOpen() ? (InetSocketAddress) socket.receive(buffer) : null;
            } catch (PortUnreachableException refused) {
                refusals.incrementAndGet();
                return null;
            } catch (IOException failed) {
                // Any other answer of the network to what was sent, such as "no route to host".
                onSendError(failed, connectAddress, errorHandler);
                return null;
            }
        }

        /** What the system has no way for counts as lost: Aeron would try it again in each turn, and have an exception each time. */
        @Override
        @HotPath
        public int send(ByteBuffer buffer) {
            DatagramChannel socket = sendDatagramChannel;
            if (socket == null || !socket.isConnected()) {
                return super.send(buffer);
            }
            try {
                return socket.write(buffer);
            } catch (PortUnreachableException refused) {
                return 0;
            } catch (IOException noWay) {
                onSendError(noWay, connectAddress, errorHandler);
                return buffer.remaining();
            }
        }

        @Override
        public void close() {
            ports.byChannelStatusId.remove(channelStatusId, count);
            super.close();
        }
    }
}
