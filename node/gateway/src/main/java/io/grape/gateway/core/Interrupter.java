package io.grape.gateway.core;

/** Interrupts the thread that created it, but only until that thread closes it. Thread-safe. */
public final class Interrupter implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private boolean isClosed;

    /** Creates an instance for the calling thread. */
    public Interrupter() {}

    /** Interrupts the thread, unless this is closed. */
    public synchronized void interrupt() {
        if (!isClosed) {
            thread.interrupt();
        }
    }

    /** Also clears the interrupt of the calling thread. */
    @Override
    public synchronized void close() {
        isClosed = true;
        Thread.interrupted();
    }
}
