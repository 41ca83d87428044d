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
 * Reads an IPv4 socket on Linux with {@code recvfrom(2)}, and makes the address of each sender once.
 *
 * <p>{@link DatagramChannel#receive} remembers one sender. A node hears its peers and clients in turns, so nearly each datagram would be
 * four objects of garbage.
 *
 * <pre>
 * offset  size  field     meaning; the first 16 bytes are a sockaddr_in of ip(7)
 *      0     2  family    AF_INET
 *      2     2  port      big-endian
 *      4     4  host      big-endian
 *     16     4  length    of the above, which the system reads and writes
 * </pre>
 *
 * <p>Any thread makes one. The thread that closes the socket reads: the number of a closed descriptor may be another file's.
 */
final class DatagramReader {
    private static final int PORT_OFFSET = 2;
    private static final int HOST_OFFSET = 4;
    private static final int ADDRESS_LENGTH = 16;
    private static final int MSG_DONTWAIT = 0x40;

    /** To ask for {@code errno} makes garbage until it is compiled, so an error looks like an empty socket. One that lasts is found after so many. */
    static final int EMPTY_READS = 1_024;

    /** Senders that are remembered, in sets: strangers may send from any number of addresses. */
    private static final int SETS = 256;

    private static final int SENDERS_A_SET = 4;
    private static final String CHANNELS = "sun.nio.ch";

    private final int descriptor;
    private final UnsafeBuffer sender = new UnsafeBuffer(ByteBuffer.allocateDirect(ADDRESS_LENGTH + Integer.BYTES));
    private final Long2ObjectCache<InetSocketAddress> senders = new Long2ObjectCache<>(SETS, SENDERS_A_SET, evicted -> {});
    private long emptyReads;

    /** Linked when the first reader is made. */
    private static final class Functions {
        static final MethodHandle RECVFROM =
                Libc.link("recvfrom", long.class, int.class, long.class, long.class, int.class, long.class, long.class);
    }

    private DatagramReader(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Returns whether this is a Linux of 64 bits, and the JVM has the flags of {@code bin/jvm-flags}. */
    static boolean isAvailable() {
        Module ours = DatagramReader.class.getModule();
        return "Linux".equals(System.getProperty("os.name"))
                && Libc.isAvailable()
                && DatagramChannel.class.getModule().isExported(CHANNELS, ours);
    }

    /**
     * Makes the reader of a channel that was opened for IPv4. The first one takes a tenth of a second.
     *
     * @throws ReflectiveOperationException if this JDK does not tell the descriptors of its channels
     */
    static DatagramReader of(DatagramChannel channel) throws ReflectiveOperationException {
        // A read of no socket has the JVM link all that the first real one would wait for.
        new DatagramReader(-1).receive(ByteBuffer.allocateDirect(1));
        return new DatagramReader(descriptorOf(channel));
    }

    static int descriptorOf(DatagramChannel channel) throws ReflectiveOperationException {
        // By its name, because the compiler shows no such package when it builds for a release.
        return (Integer)
                Class.forName(CHANNELS + ".SelChImpl").getMethod("getFDVal").invoke(channel);
    }

    /**
     * Reads a datagram if one waits; what does not fit is cut off.
     *
     * @param buffer direct; afterwards its position is the length of the datagram
     * @return who sent it, or null if there was none or the read failed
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
        InetSocketAddress known = senders.get(sender.getLong(0));
        return known != null ? known : newSender();
    }

    /** Returns whether it is time to let the channel read once, which throws if something is wrong. */
    @HotPath
    boolean isInDoubt() {
        return emptyReads > 0 && emptyReads % EMPTY_READS == 0;
    }

    private long read(long address, long capacity) {
        long from = sender.addressOffset();
        sender.putInt(ADDRESS_LENGTH, ADDRESS_LENGTH);
        try {
            return (long)
                    Functions.RECVFROM.invokeExact(descriptor, address, capacity, MSG_DONTWAIT, from, from + ADDRESS_LENGTH);
        } catch (Throwable impossible) {
            throw new IllegalStateException("recvfrom could not be called", impossible);
        }
    }

    private InetSocketAddress newSender() {
        byte[] host = new byte[Integer.BYTES];
        sender.getBytes(HOST_OFFSET, host);
        int port = Short.toUnsignedInt(sender.getShort(PORT_OFFSET, ByteOrder.BIG_ENDIAN));
        try {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(host), port);
            senders.put(sender.getLong(0), address);
            return address;
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("four bytes are no address", impossible);
        }
    }
}
