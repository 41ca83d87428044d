package io.grape.client.internal.session;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the retries of shed reads to a tenth of the successful reads, so that retries cannot multiply an overload
 * (Beyer et al., "Site Reliability Engineering", 2016, chapter 21).
 *
 * <p>Once the budget is spent, each shed read also withholds a few new reads that span several groups. Nodes shed
 * independently, and would otherwise spend most of their time on reads of which another node has shed a part.
 *
 * <p>Confined to the polling thread, except for {@link #shouldWithhold}.
 */
final class RetryBudget {
    static final int MAX_RETRIES = 10;
    static final int SUCCESSES_PER_RETRY = 10;
    static final int WITHHELD_PER_FAILURE = 3;
    private static final int MAX_WITHHELD = 16;
    private static final long WITHHOLD_NS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicInteger toWithhold = new AtomicInteger();
    private volatile long lastFailureNs;
    private int credits = MAX_RETRIES * SUCCESSES_PER_RETRY;

    @HotPath
    void onSuccess() {
        credits = Math.min(credits + 1, MAX_RETRIES * SUCCESSES_PER_RETRY);
    }

    /** Spends one retry, or returns false if the shed read must fail. */
    boolean tryRetry(long nowNs) {
        if (credits >= SUCCESSES_PER_RETRY) {
            credits -= SUCCESSES_PER_RETRY;
            return true;
        }
        lastFailureNs = nowNs;
        toWithhold.updateAndGet(reads -> Math.min(reads + WITHHELD_PER_FAILURE, MAX_WITHHELD));
        return false;
    }

    /** Returns whether to reject a new read of several groups without sending it. Thread-safe. */
    @HotPath
    boolean shouldWithhold(long nowNs) {
        int reads = toWithhold.get();
        return reads > 0 && nowNs - lastFailureNs < WITHHOLD_NS && toWithhold.compareAndSet(reads, reads - 1);
    }
}
