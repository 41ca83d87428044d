package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.transport.NodeTransport;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Opens the node's transport on a background thread, in parallel with recovery from disk.
 *
 * <p>Used by the thread that starts the node. {@link #close} may be called from any thread; it waits for the
 * transport to open and then closes it.
 */
final class TransportOpener implements AutoCloseable {
    private final FutureTask<NodeTransport> task;

    private TransportOpener(FutureTask<NodeTransport> task) {
        this.task = task;
    }

    /**
     * Starts opening the transport.
     *
     * @param threadName name of the background thread
     * @param factory creates the transport, and must release its resources if it throws
     */
    static TransportOpener start(String threadName, Callable<NodeTransport> factory) {
        FutureTask<NodeTransport> task = new FutureTask<>(factory);
        Thread thread = new Thread(task, threadName);
        thread.setDaemon(true);
        thread.start();
        return new TransportOpener(task);
    }

    /** Waits for the transport and returns it, rethrowing any failure to open it. */
    NodeTransport await() {
        try {
            return task.get();
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new GrapeException(ErrorCode.NODE_STOPPING, "interrupted while the node was starting", ex);
        } catch (ExecutionException ex) {
            Throwable cause = ex.getCause();
            if (cause instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw new GrapeException(ErrorCode.INTERNAL, "failed to open the transport: " + cause, ex);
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
            } catch (ExecutionException ignored) {
                // There is nothing to close. Either await() reported this failure, or startup failed earlier for
                // another reason.
                break;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
