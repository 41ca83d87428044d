package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends multiple datagrams in one write using UDP generic segmentation offload
 * ({@code UDP_SEGMENT} in udp(7), Linux 4.18 and later). The batch traverses the network stack once, and the packets
 * on the wire are unchanged (de Bruijn and Dumazet, "Optimizing UDP for content delivery", Linux Plumbers Conference
 * 2018).
 *
 * <p>Requires {@link DatagramReader#isAvailable}. May be created on any thread, but writes must run on the thread
 * that closes the socket.
 */
final class SegmentOffload implements DatagramBatch.Segmenter {
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;

    private static final MethodHandle SETSOCKOPT =
            Libc.link("setsockopt", int.class, int.class, int.class, int.class, long.class, int.class);

    private final DatagramChannel socket;
    private final int descriptor;
    private final Supplier<@Nullable InetSocketAddress> destination;
    private final UnsafeBuffer optionValue = new UnsafeBuffer(ByteBuffer.allocateDirect(Integer.BYTES));

    /**
     * Creates an instance for the socket. The first call takes about 100 ms for native linking.
     *
     * @param destination supplies the address of each write, or null for that of a connected socket
     * @throws ReflectiveOperationException if the JDK does not expose the channel's file descriptor
     */
    SegmentOffload(DatagramChannel socket, Supplier<@Nullable InetSocketAddress> destination)
            throws ReflectiveOperationException {
        this.socket = socket;
        this.destination = destination;
        this.descriptor = DatagramReader.descriptorOf(socket);
        // Call with an invalid descriptor to link the downcall before the first real write.
        setSegmentSize(-1, 0);
    }

    /**
     * Sets the option only for this write, because other writes must not be segmented and the JDK may replace the
     * underlying socket when the channel reconnects.
     */
    @Override
    @HotPath
    public int write(ByteBuffer datagrams, int datagramLength) {
        InetSocketAddress address = destination.get();
        if (!socket.isOpen()
                || (address == null && !socket.isConnected())
                || !setSegmentSize(descriptor, datagramLength)) {
            return REJECTED;
        }
        try {
            return address == null ? socket.write(datagrams) : socket.send(datagrams, address);
        } catch (IOException e) {
            // The caller falls back to individual sends, which report any network error.
            return REJECTED;
        } finally {
            setSegmentSize(descriptor, 0);
        }
    }

    private boolean setSegmentSize(int socketDescriptor, int datagramLength) {
        optionValue.putInt(0, datagramLength);
        try {
            return (int) SETSOCKOPT.invokeExact(
                            socketDescriptor, SOL_UDP, UDP_SEGMENT, optionValue.addressOffset(), Integer.BYTES)
                    == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("failed to invoke setsockopt", e);
        }
    }
}
