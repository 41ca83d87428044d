package io.grape.gateway.http;

import io.grape.gateway.core.RequestExecutors;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.agrona.CloseHelper;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.thread.Invocable;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The threads that read, execute and answer requests.
 *
 * <p>Passing a connection from Jetty's selector to a thread and back takes three wakeups, which cost as much as a small
 * request. A few platform threads therefore stay with their connection while its requests follow each other closely, and are
 * woken by the socket itself. Any further connections get a virtual thread per request. Thread-safe.
 */
final class RequestThreads implements Executor, AutoCloseable {
    /** How long a thread waits for its connection's next request. */
    private static final long LINGER_MS = 20;

    private final ExecutorService pool = RequestExecutors.create(LingeringThread::new);

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Creates the end point of an accepted connection, whose tasks must run on these threads. */
    static SocketChannelEndPoint newEndPoint(
            SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
        return new LingeringEndPoint(channel, selector, key, scheduler);
    }

    /** Runs the handler of a request. It may block for the body, which only Jetty's selector can then wait for. */
    static void handle(Runnable handler) {
        if (!(Thread.currentThread() instanceof LingeringThread thread)) {
            handler.run();
            return;
        }
        LingeringEndPoint served = thread.served;
        thread.served = null;
        try {
            handler.run();
        } finally {
            thread.served = served;
        }
    }

    @Override
    public void close() {
        pool.shutdown();
    }

    private static final class LingeringThread extends Thread {
        private @Nullable Selector selector;

        /** The connection for whose input this thread will wait itself. */
        private @Nullable LingeringEndPoint served;

        private boolean wantsInput;

        LingeringThread(Runnable work) {
            super(work, RequestExecutors.THREAD_NAME);
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                super.run();
            } finally {
                CloseHelper.quietClose(selector);
            }
        }

        /** Runs a task of a connection, and then its following requests until there is a pause. */
        void serve(LingeringEndPoint endPoint, Runnable task) {
            served = endPoint;
            try {
                task.run();
                while (wantsInput && awaitInput(endPoint.getChannel())) {
                    wantsInput = false;
                    endPoint.getFillInterest().fillable();
                }
            } finally {
                served = null;
                deregister();
                if (wantsInput) {
                    wantsInput = false;
                    endPoint.needsFillInterest();
                }
            }
        }

        private boolean awaitInput(SocketChannel channel) {
            try {
                if (selector == null) {
                    selector = Selector.open();
                }
                if (selector.keys().isEmpty()) {
                    channel.register(selector, SelectionKey.OP_READ);
                }
                return selector.select(_ -> {}, LINGER_MS) > 0;
            } catch (IOException | IllegalStateException closedOrOutOfDescriptors) {
                return false;
            }
        }

        /** A closed channel keeps its descriptor until every selector has dropped it. */
        private void deregister() {
            if (selector != null && !selector.keys().isEmpty()) {
                selector.keys().forEach(SelectionKey::cancel);
                try {
                    selector.selectNow();
                } catch (IOException broken) {
                    CloseHelper.quietClose(selector);
                    selector = null;
                }
            }
        }
    }

    private static final class LingeringEndPoint extends SocketChannelEndPoint {
        LingeringEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
            super(channel, selector, key, scheduler);
        }

        @Override
        public @Nullable Runnable onSelected() {
            Runnable task = super.onSelected();
            // Jetty's selector runs a task that cannot block itself, such as waking a handler that waits for the body.
            if (task == null || Invocable.getInvocationType(task) != Invocable.InvocationType.BLOCKING) {
                return task;
            }
            return () -> {
                if (Thread.currentThread() instanceof LingeringThread thread) {
                    thread.serve(this, task);
                } else {
                    task.run();
                }
            };
        }

        @Override
        protected void needsFillInterest() {
            if (Thread.currentThread() instanceof LingeringThread thread && equals(thread.served)) {
                thread.wantsInput = true;
            } else {
                super.needsFillInterest();
            }
        }
    }
}
