package io.grape.benchmarks.replication.bare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** The client of a bare log. Threads: one that offers, and one that {@linkplain #listen listens}. Allocates nothing in steady state. */
public final class BareClient implements AutoCloseable {
    private static final int MOST_IN_FLIGHT = 1 << 12;

    private final SocketChannel leader;
    private final long[] endPositions = new long[MOST_IN_FLIGHT];
    private final long[] correlations = new long[MOST_IN_FLIGHT];
    private final AtomicLong offered = new AtomicLong();
    private final AtomicLong committed = new AtomicLong();
    private long position;

    private BareClient(SocketChannel leader) {
        this.leader = leader;
    }

    /**
     * Connects to a leader on loopback.
     *
     * @throws IOException if none listens there
     */
    public static BareClient connect(int port) throws IOException {
        return new BareClient(Wire.connect(port));
    }

    /**
     * Sends an entry, from its first byte to its limit.
     *
     * @return false if too many are in flight
     * @throws IOException if the leader has gone
     */
    public boolean offer(long correlation, ByteBuffer entry) throws IOException {
        long count = offered.get();
        if (count - committed.get() == MOST_IN_FLIGHT) {
            return false;
        }
        position += entry.limit();
        endPositions[place(count)] = position;
        correlations[place(count)] = correlation;
        offered.setRelease(count + 1);
        Wire.write(leader, entry);
        return true;
    }

    /**
     * Tells the correlation of each entry once its last byte is committed, until the leader leaves.
     *
     * @throws IOException if the socket fails or is closed
     */
    public void listen(LongConsumer onCommitted) throws IOException {
        ByteBuffer word = ByteBuffer.allocateDirect(Long.BYTES);
        long count = 0;
        while (leader.read(word) >= 0) {
            if (!word.hasRemaining()) {
                long committedPosition = word.clear().getLong(0);
                while (count < offered.get() && endPositions[place(count)] <= committedPosition) {
                    onCommitted.accept(correlations[place(count++)]);
                }
                committed.setRelease(count);
            }
        }
    }

    private static int place(long count) {
        return (int) (count % MOST_IN_FLIGHT);
    }

    /** Says that nothing more comes; the leader answers what it has, and leaves. */
    public void finish() throws IOException {
        leader.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        leader.close();
    }
}
