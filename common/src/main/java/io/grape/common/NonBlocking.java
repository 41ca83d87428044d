package io.grape.common;

/**
 * Marks a thread that serves many connections, and so must never wait. A request on such a thread fails wherever it would
 * have waited, and its caller then repeats it on another thread.
 */
public interface NonBlocking {
    /** Returns whether the calling thread must not wait. */
    static boolean isCurrent() {
        return Thread.currentThread() instanceof NonBlocking;
    }
}
