package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Has Linux cut one write to a connected socket into datagrams: {@code UDP_SEGMENT} of udp(7), since 4.18. They pass its stack as one, and are on
 * the wire what they would have been one by one (de Bruijn and Dumazet, "Optimizing UDP for content delivery", Linux Plumbers Conference 2018).
 *
 * <p>Any thread makes one, if {@link DatagramReader#isAvailable}. The thread that closes the socket writes.
 */
final class SegmentOffload implements DatagramBatch.Segmenter {
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;

    private static final MethodHandle SETSOCKOPT =
            Libc.link("setsockopt", int.class, int.class, int.class, int.class, long.class, int.class);

    private final DatagramChannel socket;
    private final int descriptor;
    private final UnsafeBuffer option = new UnsafeBuffer(ByteBuffer.allocateDirect(Integer.BYTES));

    /**
     * The first one takes a tenth of a second.
     *
     * @throws ReflectiveOperationException if this JDK does not tell the descriptors of its channels
     */
    SegmentOffload(DatagramChannel socket) throws ReflectiveOperationException {
        this.socket = socket;
        this.descriptor = DatagramReader.descriptorOf(socket);
        // A call for no socket has the JVM link all that the first real one would wait for.
        cutAt(-1, 0);
    }

    /** The option is set for each write: the JDK may put a new socket behind a channel whose peer has moved, and other writes must not be cut. */
    @Override
    @HotPath
    public int write(ByteBuffer datagrams, int datagramLength) {
        if (!socket.isOpen() || !socket.isConnected() || !cutAt(descriptor, datagramLength)) {
            return REFUSED;
        }
        try {
            return socket.write(datagrams);
        } catch (IOException refused) {
            // They go one by one now, which tells of it if it is the network.
            return REFUSED;
        } finally {
            cutAt(descriptor, 0);
        }
    }

    private boolean cutAt(int socketDescriptor, int datagramLength) {
        option.putInt(0, datagramLength);
        try {
            return (int) SETSOCKOPT.invokeExact(
                            socketDescriptor, SOL_UDP, UDP_SEGMENT, option.addressOffset(), Integer.BYTES)
                    == 0;
        } catch (Throwable impossible) {
            throw new IllegalStateException("setsockopt could not be called", impossible);
        }
    }
}
