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

/** A link on loopback between one sending socket and one receiver. It drops what its queue has no room for; answers pass at once. One thread. */
final class Bottleneck implements AutoCloseable {
    private final Link link;
    private final SocketAddress receiver;
    private final DatagramChannel socket;
    private final Queue<Datagram> onTheirWay = new ArrayDeque<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16);
    private final SplittableRandom random = new SplittableRandom(1);
    private SocketAddress sender;
    private long busyUntilNs = System.nanoTime();
    private long offeredBytes;

    /** What a link is like; so many percent are lost besides those that find the queue full. */
    record Link(int mbitPerSecond, int queueKib, int delayMs, int lossPercent) {
        long nanosFor(int bytes) {
            return 8_000L * bytes / mbitPerSecond;
        }
    }

    private record Datagram(ByteBuffer bytes, long arrivalNs) {}

    Bottleneck(Link link, int receiverPort) throws IOException {
        this.link = link;
        this.receiver = new InetSocketAddress("127.0.0.1", receiverPort);
        this.socket = DatagramChannel.open()
                .setOption(StandardSocketOptions.SO_RCVBUF, 4 << 20)
                .bind(new InetSocketAddress("127.0.0.1", 0));
        socket.configureBlocking(false);
    }

    /** Where the sender is to send. */
    String endpoint() {
        return "127.0.0.1:" + socket.socket().getLocalPort();
    }

    /** All that came from the sender, dropped or not. */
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
        while (!onTheirWay.isEmpty() && onTheirWay.peek().arrivalNs() <= System.nanoTime()) {
            socket.send(onTheirWay.remove().bytes(), receiver);
        }
    }

    private SocketAddress receive() throws IOException {
        return socket.receive(buffer.clear());
    }

    private void enqueue(ByteBuffer bytes) {
        int length = bytes.remaining();
        offeredBytes += length;
        long nowNs = System.nanoTime();
        boolean isFull = busyUntilNs - nowNs > link.nanosFor(link.queueKib() << 10);
        if (!isFull && random.nextInt(100) >= link.lossPercent()) {
            busyUntilNs = Math.max(busyUntilNs, nowNs) + link.nanosFor(length);
            ByteBuffer copy = ByteBuffer.allocate(length).put(bytes).flip();
            onTheirWay.add(new Datagram(copy, busyUntilNs + link.delayMs() * 1_000_000L));
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
