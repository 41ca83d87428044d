package io.grape.benchmarks.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Client of a {@link BareLogSystem}. Like Grape's client, it receives acknowledgements on its own thread. */
final class BareLogClient implements LogClient {
    private static final int MAX_IN_FLIGHT = 1 << 12;

    private final long[] endPositions = new long[MAX_IN_FLIGHT];
    private final long[] correlationIds = new long[MAX_IN_FLIGHT];
    private final AtomicLong offered = new AtomicLong();
    private final AtomicLong committed = new AtomicLong();
    private final SocketChannel leader;
    private final CompletableFuture<Void> receiver;
    private ByteBuffer entry = ByteBuffer.allocateDirect(BareLogStore.HEADER_BYTES);
    private long position;

    BareLogClient(String port, CommitListener listener) {
        try {
            leader = BareLogMember.connect(BareLogMember.loopback(port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        receiver = CompletableFuture.runAsync(
                () -> receive(listener), Thread.ofPlatform().daemon()::start);
    }

    @Override
    public void setEntryBytes(int bytes) {
        entry = ByteBuffer.allocateDirect(Math.max(BareLogStore.HEADER_BYTES, bytes & -Float.BYTES));
    }

    @Override
    public boolean offer(long correlationId) {
        long count = offered.get();
        if (count - committed.get() == MAX_IN_FLIGHT) {
            return false;
        }
        position += entry.capacity();
        endPositions[slot(count)] = position;
        correlationIds[slot(count)] = correlationId;
        offered.setRelease(count + 1);
        try {
            BareLogMember.writeAll(leader, BareLogStore.encode(entry, (int) (correlationId % GrapeLogClient.ID_COUNT)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return true;
    }

    private void receive(CommitListener listener) {
        ByteBuffer acknowledgement = ByteBuffer.allocateDirect(Long.BYTES);
        long count = 0;
        try {
            while (leader.read(acknowledgement) >= 0) {
                if (!acknowledgement.hasRemaining()) {
                    long commitPosition = acknowledgement.clear().getLong(0);
                    while (count < offered.get() && endPositions[slot(count)] <= commitPosition) {
                        listener.onCommit(correlationIds[slot(count++)]);
                    }
                    committed.setRelease(count);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int slot(long count) {
        return (int) (count % MAX_IN_FLIGHT);
    }

    @Override
    public int poll() {
        return 0;
    }

    /** Waits for the remaining acknowledgements. */
    @Override
    public void close() {
        try (leader) {
            leader.shutdownOutput();
            receiver.join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
