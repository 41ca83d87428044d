package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.transport.NodeTransport;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * The streams of a node while a thread of their own opens them: the driver and the sockets need nothing of the disk, which the
 * starting thread reads meanwhile.
 *
 * <p>Thread: the starting one; {@link #close}, which any thread may call, waits for the opening to end and closes what it opened.
 */
final class OpeningStreams implements AutoCloseable {
    private final FutureTask<NodeTransport> task;

    private OpeningStreams(FutureTask<NodeTransport> task) {
        this.task = task;
    }

    /**
     * Begins to open.
     *
     * @param threadName of the thread
     * @param open makes the streams, or throws, having left nothing behind
     */
    static OpeningStreams begin(String threadName, Callable<NodeTransport> open) {
        FutureTask<NodeTransport> task = new FutureTask<>(open);
        Thread thread = new Thread(task, threadName);
        thread.setDaemon(true);
        thread.start();
        return new OpeningStreams(task);
    }

    /** Returns the streams; waits for them, and throws what opening them threw. */
    NodeTransport await() {
        try {
            return task.get();
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new GrapeException(ErrorCode.NODE_STOPPING, "interrupted while the node was starting", ex);
        } catch (ExecutionException ex) {
            Throwable cause = ex.getCause();
            if (cause instanceof RuntimeException failed) {
                throw failed;
            }
            throw new GrapeException(ErrorCode.INTERNAL, "the node's streams could not be opened: " + cause, ex);
        }
    }

    @Override
    public void close() {
        boolean interrupted = false;
        while (true) {
            try {
                task.get().close();
                break;
            } catch (InterruptedException ex) {
                interrupted = true;
            } catch (ExecutionException failed) {
                // Whoever waited for it has heard, or something else failed before: nothing was opened.
                break;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
