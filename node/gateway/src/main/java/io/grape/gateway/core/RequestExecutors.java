package io.grape.gateway.core;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates the executors on which requests run. */
public final class RequestExecutors {
    /** The name of every thread that runs a request. */
    public static final String THREAD_NAME = "grape-request";

    private static final int THREADS_PER_PROCESSOR = 4;
    private static final long KEEP_ALIVE_SECONDS = 60;

    private RequestExecutors() {}

    /**
     * Returns an executor that never queues a task. It prefers a few platform threads, because libraries such as Chronicle Map
     * build state for each new thread, and starts a virtual thread if they are busy.
     */
    public static ExecutorService create(ThreadFactory platformThreads) {
        ThreadFactory virtualThreads = Thread.ofVirtual().name(THREAD_NAME).factory();
        return new ThreadPoolExecutor(
                0,
                THREADS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(),
                KEEP_ALIVE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                platformThreads,
                (task, _) -> virtualThreads.newThread(task).start());
    }
}
