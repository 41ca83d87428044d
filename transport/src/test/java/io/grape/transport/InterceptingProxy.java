package io.grape.transport;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.grape.platform.testing.Wait;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Forwards UDP to a node as a NAT does, with one socket per client socket. Records and may alter what it forwards. */
final class InterceptingProxy implements AutoCloseable {
    /** Receives the payload of each data frame on its way to the node. */
    volatile Consumer<UnsafeBuffer> onPayload = payload -> {};

    private final ByteArrayOutputStream capture = new ByteArrayOutputStream();
    private final DatagramChannel front = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
    private final Map<SocketAddress, DatagramChannel> mappings = new HashMap<>();
    private final InetSocketAddress node;
    private final Thread thread = new Thread(this::run, "proxy");
    private volatile boolean isRunning = true;

    InterceptingProxy(String nodeEndpoint) throws IOException {
        node = Channels.resolve(nodeEndpoint);
        front.configureBlocking(false);
        thread.start();
    }

    String endpoint() {
        return "localhost:" + front.socket().getLocalPort();
    }

    String capture() {
        return capture.toString(StandardCharsets.ISO_8859_1);
    }

    private void run() {
        ByteBuffer datagram = ByteBuffer.allocate(64 << 10);
        try {
            while (isRunning) {
                SocketAddress client = front.receive(datagram.clear());
                if (client != null) {
                    forward(client, Arrays.copyOf(datagram.array(), datagram.position()));
                }
                for (var mapping : mappings.entrySet()) {
                    if (node.equals(mapping.getValue().receive(datagram.clear()))) {
                        capture.write(datagram.array(), 0, datagram.position());
                        front.send(datagram.flip(), mapping.getKey());
                    }
                }
                LockSupport.parkNanos(100_000);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void forward(SocketAddress client, byte[] bytes) throws IOException {
        if (!mappings.containsKey(client)) {
            mappings.put(client, DatagramChannel.open());
            mappings.get(client).configureBlocking(false);
        }
        var frame = new HeaderFlyweight(new UnsafeBuffer(bytes));
        int headerLength = DataHeaderFlyweight.HEADER_LENGTH;
        if (frame.headerType() == HeaderFlyweight.HDR_TYPE_DATA && frame.frameLength() > headerLength) {
            onPayload.accept(new UnsafeBuffer(bytes, headerLength, frame.frameLength() - headerLength));
        }
        capture.writeBytes(bytes);
        mappings.get(client).send(ByteBuffer.wrap(bytes), node);
    }

    @Override
    public void close() {
        isRunning = false;
        Wait.until("proxy stopped", () -> !thread.isAlive());
        CloseHelper.closeAll(mappings.values());
        CloseHelper.close(front);
    }
}
