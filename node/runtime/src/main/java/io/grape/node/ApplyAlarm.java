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
final class ApplyAlarm implements Agent {
    static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(8);

    /**
     * Wakeups stay immediate for this long after a read, which is the longest that a read waits for its log position.
     */
    static final long READ_LASTS_NS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier publications;
    private final LongSupplier ledPublications;
    private final LongSupplier reads;
    private final NanoClock clock;

    private long rungPublications;
    private long rungLedPublications;
    private long seenReads;
    private long rungNs;
    private long readNs;
    private boolean isRinging;

    /**
     * @param publications counts how often any group has published newly committed entries
     * @param ledPublications the same count, for the groups that this node leads
     * @param reads counts the reads received by this node
     * @param clock monotonic clock
     */
    ApplyAlarm(LongSupplier publications, LongSupplier ledPublications, LongSupplier reads, NanoClock clock) {
        this.publications = publications;
        this.ledPublications = ledPublications;
        this.reads = reads;
        this.clock = clock;
        this.rungNs = clock.nanoTime() - PAUSE_NS;
        this.readNs = rungNs - READ_LASTS_NS;
    }

    /**
     * Returns 1 when it requests a wakeup, because the pipeline wakes other threads only after a duty cycle that did
     * work.
     */
    @Override
    @HotPath
    public int doWork() {
        long asked = reads.getAsLong();
        if (asked != seenReads) {
            seenReads = asked;
            readNs = clock.nanoTime();
        }
        long published = publications.getAsLong();
        if (published == rungPublications) {
            return 0;
        }
        long nowNs = clock.nanoTime();
        long led = ledPublications.getAsLong();
        boolean isAwaited = led != rungLedPublications || nowNs - readNs < READ_LASTS_NS;
        if (!isAwaited && nowNs - rungNs < PAUSE_NS) {
            return 0;
        }
        rungPublications = published;
        rungLedPublications = led;
        rungNs = nowNs;
        isRinging = true;
        return 1;
    }

    /** Returns whether a wakeup is pending, and clears it. */
    @HotPath
    boolean hasRung() {
        boolean hasRung = isRinging;
        isRinging = false;
        return hasRung;
    }

    @Override
    public String roleName() {
        return "apply-notifier";
    }
}
