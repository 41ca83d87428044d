package io.grape.benchmarks.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Client of a {@link BareLogMember}. Like Grape's client, it receives acknowledgements on its own thread. */
final class BareLogClient implements LogClient {
    /** Ids wrap around, because the bare store has no id map that could grow. */
    private static final int ID_COUNT = 8192;

    private record Pending(long endPosition, CompletableFuture<Void> commit) {}

    private final Queue<Pending> pending = new ConcurrentLinkedQueue<>();
    private final SocketChannel leader;
    private final CompletableFuture<Void> receiver;
    private ByteBuffer entry = ByteBuffer.allocateDirect(BareLogStore.HEADER_BYTES);
    private long position;

    BareLogClient(String port) {
        try {
            leader = BareLogMember.connect(BareLogMember.loopback(port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        receiver = CompletableFuture.runAsync(this::receive, Thread.ofPlatform().daemon()::start);
    }

    @Override
    public void setEntryBytes(int bytes) {
        entry = ByteBuffer.allocateDirect(Math.max(BareLogStore.HEADER_BYTES, bytes & -Float.BYTES));
    }

    @Override
    public CompletableFuture<?> append(long number) {
        CompletableFuture<Void> commit = new CompletableFuture<>();
        position += entry.capacity();
        pending.add(new Pending(position, commit));
        try {
            BareLogMember.writeAll(leader, BareLogStore.encode(entry, (int) (number % ID_COUNT)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return commit;
    }

    private void receive() {
        ByteBuffer acknowledgement = ByteBuffer.allocateDirect(Long.BYTES);

        try {
            while (leader.read(acknowledgement) >= 0) {
                if (!acknowledgement.hasRemaining()) {
                    long commitPosition = acknowledgement.clear().getLong(0);
                    while (!pending.isEmpty() && pending.element().endPosition() <= commitPosition) {
                        pending.remove().commit().complete(null);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
