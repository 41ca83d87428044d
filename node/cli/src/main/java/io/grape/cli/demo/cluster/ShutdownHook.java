package io.grape.cli.demo.cluster;

/** A JVM shutdown hook that is deregistered on {@link #close}. */
public record ShutdownHook(Thread thread) implements AutoCloseable {
    /** Registers {@code action} to run on its own thread at shutdown, concurrently with other hooks. */
    public static ShutdownHook add(String name, Runnable action) {
        Thread thread = new Thread(action, name);
        Runtime.getRuntime().addShutdownHook(thread);
        return new ShutdownHook(thread);
    }

    /** Deregisters the hook, unless shutdown is already in progress. */
    @Override
    @SuppressWarnings("EmptyCatch") // the exception is the only way to detect a shutdown in progress
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException shutdownInProgress) {
            // The hook is already running.
        }
    }
}
