package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import org.agrona.BufferUtil;
import org.agrona.collections.Long2ObjectCache;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads from an IPv4 socket on Linux with {@code recvfrom(2)}, caching source addresses to avoid allocation.
 *
 * <p>{@link DatagramChannel#receive} caches only the last source address. With interleaved traffic from peers and
 * clients, it allocates four objects for almost every datagram. The native address buffer has this layout:
 *
 * <pre>
 * offset  size  field     description (the first 16 bytes are a sockaddr_in; see ip(7))
 *      0     2  family    AF_INET
 *      2     2  port      big-endian
 *      4     4  host      big-endian
 *     16     4  length    length of the sockaddr_in; read and updated by the kernel
 * </pre>
 *
 * <p>A reader may be created on any thread. Reads must run on the thread that closes the socket, because a closed
 * file descriptor can be reused.
 */
final class DatagramReader {
    private static final int PORT_OFFSET = 2;
    private static final int HOST_OFFSET = 4;
    private static final int ADDRESS_LENGTH = 16;
    private static final int MSG_DONTWAIT = 0x40;

    /**
     * Number of consecutive empty reads between error checks. Capturing {@code errno} allocates until the call is
     * JIT-compiled, so this reader does not distinguish errors from empty reads.
     */
    static final int EMPTY_READS_PER_ERROR_CHECK = 1_024;

    /** The address cache is bounded because untrusted senders can use any number of addresses. */
    private static final int CACHE_SETS = 256;

    private static final int CACHE_SET_SIZE = 4;
    private static final String NIO_INTERNAL_PACKAGE = "sun.nio.ch";

    private final int descriptor;
    private final UnsafeBuffer sockaddr = new UnsafeBuffer(ByteBuffer.allocateDirect(ADDRESS_LENGTH + Integer.BYTES));
    private final Long2ObjectCache<InetSocketAddress> addressCache =
            new Long2ObjectCache<>(CACHE_SETS, CACHE_SET_SIZE, evicted -> {});
    private long emptyReads;

    /** Holder that defers native linking until the first reader is created. */
    private static final class Functions {
        static final MethodHandle RECVFROM =
                Libc.link("recvfrom", long.class, int.class, long.class, long.class, int.class, long.class, long.class);
    }

    private DatagramReader(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Returns whether the platform is 64-bit Linux and the JVM was started with the flags in {@code bin/jvm-flags}. */
    static boolean isAvailable() {
        Module module = DatagramReader.class.getModule();
        return "Linux".equals(System.getProperty("os.name"))
                && Libc.isAvailable()
                && DatagramChannel.class.getModule().isExported(NIO_INTERNAL_PACKAGE, module);
    }

    /**
     * Creates a reader for an IPv4 channel. The first call takes about 100 ms for native linking.
     *
     * @throws ReflectiveOperationException if the JDK does not expose the channel's file descriptor
     */
    static DatagramReader of(DatagramChannel channel) throws ReflectiveOperationException {
        // Read from an invalid descriptor to link the downcall before the first real read.
        new DatagramReader(-1).receive(ByteBuffer.allocateDirect(1));
        return new DatagramReader(descriptorOf(channel));
    }

    static int descriptorOf(DatagramChannel channel) throws ReflectiveOperationException {
        // Uses reflection because javac hides this package when compiling with --release.
        return (Integer) Class.forName(NIO_INTERNAL_PACKAGE + ".SelChImpl")
                .getMethod("getFDVal")
                .invoke(channel);
    }

    /**
     * Reads a datagram without blocking, truncating it to the buffer's capacity.
     *
     * @param buffer direct buffer; on return, its position is the number of bytes read
     * @return the source address, or null if no datagram was available or the read failed
     */
    @HotPath
    @Nullable
    InetSocketAddress receive(ByteBuffer buffer) {
        buffer.clear();
        long length = read(BufferUtil.address(buffer), buffer.capacity());
        emptyReads = length < 0 ? emptyReads + 1 : 0;
        if (length < 0) {
            return null;
        }
        buffer.position((int) length);
        InetSocketAddress cached = addressCache.get(sockaddr.getLong(0));
        return cached != null ? cached : cacheSourceAddress();
    }

    /** Returns whether the caller should read once through the channel, which throws on a persistent socket error. */
    @HotPath
    boolean isErrorCheckDue() {
        return emptyReads > 0 && emptyReads % EMPTY_READS_PER_ERROR_CHECK == 0;
    }

    private long read(long address, long capacity) {
        long sockaddrPointer = sockaddr.addressOffset();
        sockaddr.putInt(ADDRESS_LENGTH, ADDRESS_LENGTH);
        try {
            return (long) Functions.RECVFROM.invokeExact(
                    descriptor, address, capacity, MSG_DONTWAIT, sockaddrPointer, sockaddrPointer + ADDRESS_LENGTH);
        } catch (Throwable e) {
            throw new IllegalStateException("failed to invoke recvfrom", e);
        }
    }

    private InetSocketAddress cacheSourceAddress() {
        byte[] host = new byte[Integer.BYTES];
        sockaddr.getBytes(HOST_OFFSET, host);
        int port = Short.toUnsignedInt(sockaddr.getShort(PORT_OFFSET, ByteOrder.BIG_ENDIAN));
        try {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(host), port);
            addressCache.put(sockaddr.getLong(0), address);
            return address;
        } catch (UnknownHostException e) {
            throw new IllegalStateException("invalid IPv4 address length", e);
        }
    }
}
