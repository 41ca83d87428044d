package io.grape.transport.driver;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.grape.platform.HotPath;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the waiting data and status messages of a socket in one duty cycle.
 *
 * <p>Aeron reads one datagram per socket and then visits every stream. Each idle client sends over 15 datagrams per
 * second, so the work would otherwise grow with the square of the number of clients. Not thread-safe.
 */
final class SocketDrain {
    /** Bounds a duty cycle during a flood. */
    static final int MAX_FRAMES = 256;

    private static final int MAX_BYTES = 64 << 10;

    /** An endpoint's socket. */
    interface Source {
        /** Reads a datagram and returns its source, or returns null and leaves the buffer's contents unchanged. */
        @Nullable
        InetSocketAddress read(ByteBuffer buffer);

        /** Handles a datagram, or returns false to leave it to Aeron. */
        boolean tryHandle(UnsafeBuffer frame, int length, InetSocketAddress source);
    }

    private final UnsafeBuffer frame = new UnsafeBuffer();

    /** Reads the next datagram for Aeron and returns its source, or null if the socket was empty. */
    @HotPath
    @Nullable
    InetSocketAddress receive(Source socket, ByteBuffer buffer) {
        InetSocketAddress source = socket.read(buffer);
        int bytes = 0;
        for (int count = 1; source != null && count < MAX_FRAMES; count++) {
            int length = buffer.position();
            frame.wrap(buffer);
            bytes += length;
            if (bytes >= MAX_BYTES || !socket.tryHandle(frame, length, source)) {
                break;
            }
            InetSocketAddress next = socket.read(buffer);
            if (next == null) {
                // The driver must not idle now. It counts a frame of this type as work, and otherwise ignores it.
                FrameDescriptor.frameType(frame, 0, HeaderFlyweight.HDR_TYPE_EXT);
                buffer.position(length);
                break;
            }
            source = next;
        }
        return source;
    }
}
