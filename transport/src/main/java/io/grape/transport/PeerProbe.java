package io.grape.transport;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Detects other nodes before a transport is open. It does not authenticate them. Thread-safe.
 */
public final class PeerProbe {
    private static final int ATTEMPTS = 8;
    private static final int ATTEMPT_TIMEOUT_MS = 250;

    private PeerProbe() {}

    /**
     * Returns whether a node is running at {@code endpoint}. Sends the heartbeat of an unknown client, which a node
     * answers without opening a stream. Blocks for up to two seconds.
     */
    public static boolean isAnswering(String endpoint) {
        ByteBuffer heartbeat = ByteBuffer.allocate(DataHeaderFlyweight.HEADER_LENGTH);
        new DataHeaderFlyweight(heartbeat)
                .streamId(StreamId.INGRESS)
                .sessionId(ThreadLocalRandom.current().nextInt())
                .headerType(HeaderFlyweight.HDR_TYPE_DATA);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(Channels.resolve(endpoint));
            socket.setSoTimeout(ATTEMPT_TIMEOUT_MS);
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                socket.send(new DatagramPacket(heartbeat.array(), heartbeat.capacity()));
                if (awaitDatagram(socket)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | GrapeException unreachable) {
            return false;
        }
    }

    private static boolean awaitDatagram(DatagramSocket socket) throws IOException {
        try {
            socket.receive(new DatagramPacket(new byte[1], 1));
            return true;
        } catch (SocketTimeoutException silent) {
            return false;
        }
    }

    /**
     * Listens until a frame of a Raft stream arrives, and returns the address of its sender. An Aeron publication sends a
     * setup frame or a heartbeat every 100 ms whether or not anything receives it.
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
