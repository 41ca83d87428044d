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
final class WakeupPipe implements AutoCloseable {
    /** One pipe each for the journal sync, apply and search threads. */
    private static final int PIPE_COUNT = 3;

    private final Selector selector;
    private final PipeSlot[] slots = new PipeSlot[PIPE_COUNT];
    private final AtomicBoolean isWakeupPending = new AtomicBoolean();
    private final ByteBuffer drainBuffer = ByteBuffer.allocateDirect(1);

    private record PipeSlot(Pipe pipe, ByteBuffer signal, AtomicBoolean inUse) implements AutoCloseable {
        @Override
        public void close() {
            // Close the sink first so that no thread writes to a pipe without a reader.
            CloseHelper.closeAll(pipe.sink(), pipe.source());
        }
    }

    /** Opens the pipes and registers them with the selector. */
    WakeupPipe(Selector selector) throws IOException {
        this.selector = selector;
        try {
            for (int i = 0; i < PIPE_COUNT; i++) {
                slots[i] = new PipeSlot(Pipe.open(), ByteBuffer.allocateDirect(1), new AtomicBoolean());
                // Non-blocking channels are not closed by an interrupt.
                slots[i].pipe.sink().configureBlocking(false);
                slots[i].pipe.source().configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
        } catch (IOException e) {
            CloseHelper.quietCloseAll(slots);
            throw e;
        }
    }

    /** Wakes the current select operation, or the next one if none is in progress. */
    @HotPath
    void wakeup() throws IOException {
        if (isWakeupPending.getAndSet(true)) {
            return;
        }
        for (PipeSlot slot : slots) {
            if (slot.inUse.compareAndSet(false, true)) {
                write(slot);
                return;
            }
        }
        // Every pipe is held by a preempted writer, so fall back to Selector.wakeup().
        isWakeupPending.getAndSet(false);
        selector.wakeup();
    }

    @HotPath
    private static void write(PipeSlot slot) throws IOException {
        try {
            slot.pipe.sink().write(slot.signal.clear());
        } catch (ClosedChannelException ignored) {
            // Already closed, so there is no thread to wake.
        } finally {
            slot.inUse.set(false);
        }
    }

    /**
     * Consumes the signal from a readable pipe. Writes made before any earlier wakeup are then visible to the caller.
     */
    @HotPath
    void drain(Pipe.SourceChannel source) throws IOException {
        source.read(drainBuffer.clear());
        isWakeupPending.getAndSet(false);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(slots);
    }
}
