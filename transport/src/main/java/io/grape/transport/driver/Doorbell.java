package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.CloseHelper;

/**
 * Wakes a selector by writing a byte to a pipe (the self-pipe trick).
 *
 * <p>{@link Selector#wakeup} signals while holding a lock that the woken thread needs immediately. If the woken
 * thread preempts the caller, it blocks until the caller is rescheduled, which is a priority inversion. The two ends
 * of a pipe share no lock. Writers to the same pipe do, so each writer claims an unused pipe.
 *
 * <p>Any thread may signal, even if interrupted; only the selecting thread drains. At most one byte is pending at a
 * time. Neither operation allocates.
 */
final class Doorbell implements AutoCloseable {
    /** One pipe each for the journal sync, apply and search threads. */
    private static final int WIRES = 3;

    private final Selector selector;
    private final Wire[] wires = new Wire[WIRES];
    private final AtomicBoolean isRinging = new AtomicBoolean();
    private final ByteBuffer heard = ByteBuffer.allocateDirect(1);

    private record Wire(Pipe pipe, ByteBuffer signal, AtomicBoolean isTaken) implements AutoCloseable {
        @Override
        public void close() {
            // Close the sink first so that no thread writes to a pipe without a reader.
            CloseHelper.closeAll(pipe.sink(), pipe.source());
        }
    }

    /** Opens the pipes and registers them with the selector. */
    Doorbell(Selector selector) throws IOException {
        this.selector = selector;
        try {
            for (int i = 0; i < WIRES; i++) {
                wires[i] = new Wire(Pipe.open(), ByteBuffer.allocateDirect(1), new AtomicBoolean());
                // Non-blocking channels are not closed by an interrupt.
                wires[i].pipe.sink().configureBlocking(false);
                wires[i].pipe.source().configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
        } catch (IOException failed) {
            CloseHelper.quietCloseAll(wires);
            throw failed;
        }
    }

    /** Wakes the current select operation, or the next one if none is in progress. */
    @HotPath
    void ring() throws IOException {
        if (isRinging.getAndSet(true)) {
            return;
        }
        for (Wire wire : wires) {
            if (wire.isTaken.compareAndSet(false, true)) {
                write(wire);
                return;
            }
        }
        // Every pipe is held by a preempted writer, so fall back to Selector.wakeup().
        isRinging.getAndSet(false);
        selector.wakeup();
    }

    @HotPath
    private static void write(Wire wire) throws IOException {
        try {
            wire.pipe.sink().write(wire.signal.clear());
        } catch (ClosedChannelException ignored) {
            // Already closed, so there is no thread to wake.
        } finally {
            wire.isTaken.set(false);
        }
    }

    /**
     * Consumes the signal from a readable pipe. Writes made before any earlier wakeup are then visible to the caller.
     */
    @HotPath
    void answer(Pipe.SourceChannel ready) throws IOException {
        ready.read(heard.clear());
        isRinging.getAndSet(false);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(wires);
    }
}
