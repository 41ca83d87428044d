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
 * Ends the wait of a selector by a byte in a pipe.
 *
 * <p>{@link Selector#wakeup} wakes while it holds a lock, and the woken thread needs that lock first of all. If it has taken the waker's processor, it
 * waits until the waker has one again, behind whoever else is ready: a priority inversion (docs/adr/0111). The two ends of a pipe share no lock. Its
 * writers do, so each takes a pipe that no other is writing to.
 *
 * <p>Any thread rings, also an interrupted one; the thread that selects answers. At most one byte is on its way. Allocates nothing.
 */
final class Doorbell implements AutoCloseable {
    /** One each for a node's threads that force, apply and search. */
    private static final int WIRES = 3;

    private final Selector selector;
    private final Wire[] wires = new Wire[WIRES];
    private final AtomicBoolean isRinging = new AtomicBoolean();
    private final ByteBuffer heard = ByteBuffer.allocateDirect(1);

    private record Wire(Pipe pipe, ByteBuffer signal, AtomicBoolean isTaken) implements AutoCloseable {
        @Override
        public void close() {
            // In this order nobody writes to a pipe without a reader.
            CloseHelper.closeAll(pipe.sink(), pipe.source());
        }
    }

    /** Registers its pipes with a selector. */
    Doorbell(Selector selector) throws IOException {
        this.selector = selector;
        try {
            for (int i = 0; i < WIRES; i++) {
                wires[i] = new Wire(Pipe.open(), ByteBuffer.allocateDirect(1), new AtomicBoolean());
                // An interrupt closes only channels that block.
                wires[i].pipe.sink().configureBlocking(false);
                wires[i].pipe.source().configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
        } catch (IOException failed) {
            CloseHelper.quietCloseAll(wires);
            throw failed;
        }
    }

    /** Ends the wait, or the next one if there is none. */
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
        // Every pipe has a writer that lost its processor.
        isRinging.getAndSet(false);
        selector.wakeup();
    }

    @HotPath
    private static void write(Wire wire) throws IOException {
        try {
            wire.pipe.sink().write(wire.signal.clear());
        } catch (ClosedChannelException ignored) {
            // Nobody waits any more.
        } finally {
            wire.isTaken.set(false);
        }
    }

    /** Takes the byte of a pipe that the selector has found ready. The caller then sees all that was done before any ring so far. */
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
