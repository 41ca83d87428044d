package io.grape.transport.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * UDP proxy that simulates a bandwidth-limited link with a tail-drop queue between one sender and one receiver.
 * Return traffic is forwarded immediately. Not thread-safe.
 */
final class BottleneckProxy implements AutoCloseable {
    private final Link link;
    private final SocketAddress receiver;
    private final DatagramChannel socket;
    private final Queue<Datagram> inFlight = new ArrayDeque<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16);
    private final SplittableRandom random = new SplittableRandom(1);
    private SocketAddress sender;
    private long busyUntilNs = System.nanoTime();
    private long offeredBytes;

    /** Link parameters. {@code lossPercent} is random loss in addition to queue overflow. */
    record Link(int mbitPerSecond, int queueKib, int delayMs, int lossPercent) {
        long transmissionTimeNs(int bytes) {
            return 8_000L * bytes / mbitPerSecond;
        }
    }

    private record Datagram(ByteBuffer bytes, long arrivalNs) {}

    BottleneckProxy(Link link, int receiverPort) throws IOException {
        this.link = link;
        this.receiver = new InetSocketAddress("127.0.0.1", receiverPort);
        this.socket = DatagramChannel.open()
                .setOption(StandardSocketOptions.SO_RCVBUF, 4 << 20)
                .bind(new InetSocketAddress("127.0.0.1", 0));
        socket.configureBlocking(false);
    }

    /** Returns the endpoint that the sender should publish to. */
    String endpoint() {
        return "127.0.0.1:" + socket.socket().getLocalPort();
    }

    /** Returns the total bytes received from the sender, including dropped datagrams. */
    long offeredBytes() {
        return offeredBytes;
    }

    void doWork() throws IOException {
        for (SocketAddress from = receive(); from != null; from = receive()) {
            if (from.equals(receiver)) {
                socket.send(buffer.flip(), sender);
            } else {
                sender = from;
                enqueue(buffer.flip());
            }
        }
        while (!inFlight.isEmpty() && inFlight.peek().arrivalNs() <= System.nanoTime()) {
            socket.send(inFlight.remove().bytes(), receiver);
        }
    }

    private SocketAddress receive() throws IOException {
        return socket.receive(buffer.clear());
    }

    private void enqueue(ByteBuffer bytes) {
        int length = bytes.remaining();
        offeredBytes += length;
        long nowNs = System.nanoTime();
        boolean isFull = busyUntilNs - nowNs > link.transmissionTimeNs(link.queueKib() << 10);
        if (!isFull && random.nextInt(100) >= link.lossPercent()) {
            busyUntilNs = Math.max(busyUntilNs, nowNs) + link.transmissionTimeNs(length);
            ByteBuffer copy = ByteBuffer.allocate(length).put(bytes).flip();
            inFlight.add(new Datagram(copy, busyUntilNs + link.delayMs() * 1_000_000L));
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
