package io.grape.durability.checkpoint;

import io.grape.platform.CpuAffinity;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Thread pools for work that is rare. */
public final class OnDemandPool {
    private static final long IDLE_TIMEOUT_S = 5;

    private OnDemandPool() {}

    /** Creates a pool whose threads start on demand and exit when idle. */
    public static ExecutorService create(int count, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count,
                count,
                IDLE_TIMEOUT_S,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                CpuAffinity.unboundThreads(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
