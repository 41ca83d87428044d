package io.grape.node;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Decides when to wake the apply thread: immediately if a client may be waiting, and otherwise at a limited rate. A
 * follower receives the commit index with the next append, so an immediate wakeup would compete for a CPU with the
 * fsync of that append.
 *
 * <p>Clients may be waiting on the groups that this node leads, and on any group while the node is serving reads.
 * Runs on the pipeline thread, after the consensus agent.
 */
final class ApplyNotifier implements Agent {
    static final long MIN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(8);

    /**
     * Wakeups stay immediate for this long after a read, which is the longest that a read waits for its log position.
     */
    static final long READ_WINDOW_NS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier publications;
    private final LongSupplier leaderPublications;
    private final LongSupplier reads;
    private final NanoClock clock;

    private long notifiedPublications;
    private long notifiedLeaderPublications;
    private long lastReadCount;
    private long lastNotifyNs;
    private long lastReadNs;
    private boolean isWakeupPending;

    /**
     * @param publications counts how often any group has published newly committed entries
     * @param leaderPublications the same count, for the groups that this node leads
     * @param reads counts the reads received by this node
     * @param clock monotonic clock
     */
    ApplyNotifier(LongSupplier publications, LongSupplier leaderPublications, LongSupplier reads, NanoClock clock) {
        this.publications = publications;
        this.leaderPublications = leaderPublications;
        this.reads = reads;
        this.clock = clock;
        this.lastNotifyNs = clock.nanoTime() - MIN_INTERVAL_NS;
        this.lastReadNs = lastNotifyNs - READ_WINDOW_NS;
    }

    /**
     * Returns 1 when it requests a wakeup, because the pipeline wakes other threads only after a duty cycle that did
     * work.
     */
    @Override
    @HotPath
    public int doWork() {
        long readCount = reads.getAsLong();
        if (readCount != lastReadCount) {
            lastReadCount = readCount;
            lastReadNs = clock.nanoTime();
        }
        long published = publications.getAsLong();
        if (published == notifiedPublications) {
            return 0;
        }
        long nowNs = clock.nanoTime();
        long leaderPublished = leaderPublications.getAsLong();
        boolean isUrgent = leaderPublished != notifiedLeaderPublications || nowNs - lastReadNs < READ_WINDOW_NS;
        if (!isUrgent && nowNs - lastNotifyNs < MIN_INTERVAL_NS) {
            return 0;
        }
        notifiedPublications = published;
        notifiedLeaderPublications = leaderPublished;
        lastNotifyNs = nowNs;
        isWakeupPending = true;
        return 1;
    }

    /** Returns whether a wakeup is pending, and clears it. */
    @HotPath
    boolean consumeWakeup() {
        boolean wasPending = isWakeupPending;
        isWakeupPending = false;
        return wasPending;
    }

    @Override
    public String roleName() {
        return "apply-notifier";
    }
}
