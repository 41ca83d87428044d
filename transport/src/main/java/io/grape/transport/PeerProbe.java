package io.grape.transport;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Detects nodes that send Raft messages to a local endpoint, before a transport is bound to it. An Aeron publication
 * sends a setup frame or a heartbeat every 100 ms whether or not anything receives it.
 *
 * <p>The probe sends nothing and does not authenticate the sender. Thread-safe.
 */
public final class PeerProbe {
    private PeerProbe() {}

    /**
     * Listens until a frame of a Raft stream arrives, and returns the address of its sender.
     *
     * @param endpoint the local {@code host:port}
     * @return empty after the timeout, or if the endpoint cannot be bound, which opening the transport then reports
     */
    public static Optional<InetAddress> listen(String endpoint, Duration timeout) {
        try (DatagramSocket socket = new DatagramSocket(Channels.resolve(endpoint))) {
            long deadlineNs = System.nanoTime() + timeout.toNanos();
            do {
                var packet = new DatagramPacket(new byte[SetupFlyweight.HEADER_LENGTH], SetupFlyweight.HEADER_LENGTH);
                long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
                socket.setSoTimeout(Math.clamp(remainingMs, 1, Integer.MAX_VALUE));
                socket.receive(packet);
                if (isRaftFrame(ByteBuffer.wrap(packet.getData()))) {
                    return Optional.of(packet.getAddress());
                }
            } while (deadlineNs - System.nanoTime() > 0);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean isRaftFrame(ByteBuffer frame) {
        int streamId = switch (new HeaderFlyweight(frame).headerType()) {
            case HeaderFlyweight.HDR_TYPE_SETUP -> new SetupFlyweight(frame).streamId();
            case HeaderFlyweight.HDR_TYPE_DATA -> new DataHeaderFlyweight(frame).streamId();
            default -> 0;
        };
        return streamId == StreamId.RAFT || streamId == StreamId.RAFT + StreamId.TLS_OFFSET;
    }
}
