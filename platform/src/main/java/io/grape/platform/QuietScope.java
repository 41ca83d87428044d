package io.grape.platform;

import org.jspecify.annotations.Nullable;

/**
 * Marks a thread, and all threads that descend from it, as doing work that must not appear in logs or flight recordings.
 * Thread-safe.
 */
public final class QuietScope implements AutoCloseable {
    private static final InheritableThreadLocal<@Nullable QuietScope> CURRENT = new InheritableThreadLocal<>();

    private volatile boolean isOpen = true;

    private QuietScope() {}

    /** Marks the calling thread until the scope is closed. */
    public static QuietScope open() {
        QuietScope scope = new QuietScope();
        CURRENT.set(scope);
        return scope;
    }

    /** Returns whether the calling thread is marked. */
    public static boolean isActive() {
        QuietScope scope = CURRENT.get();
        return scope != null && scope.isOpen;
    }

    /** Unmarks all threads, including those of shared pools, which outlive the work. */
    @Override
    public void close() {
        isOpen = false;
    }
}
