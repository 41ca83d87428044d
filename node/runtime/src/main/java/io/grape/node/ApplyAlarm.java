package io.grape.node;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Says when the apply thread is to be woken: at once for entries that a client may wait for, and for others no sooner than a pause after the last
 * time. A follower hears of a commit with the next append, so its apply thread would take a processor just when that append is to be forced
 * (docs/adr/0113).
 *
 * <p>Clients wait for what this node leads, and for everything while it is read from. Thread: the pipeline's, behind the consensus agent.
 */
final class ApplyAlarm implements Agent {
    static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(8);

    /** As long as a read may wait for its position. */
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
     * @param publications    how often any group had something new to apply
     * @param ledPublications how often one that this node leads
     * @param reads           that have come to this node
     * @param clock           monotonic
     */
    ApplyAlarm(LongSupplier publications, LongSupplier ledPublications, LongSupplier reads, NanoClock clock) {
        this.publications = publications;
        this.ledPublications = ledPublications;
        this.reads = reads;
        this.clock = clock;
        this.rungNs = clock.nanoTime() - PAUSE_NS;
        this.readNs = rungNs - READ_LASTS_NS;
    }

    /** Returns 1 when it begins to ring: other threads are woken only after a turn with work. */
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

    /** Returns whether it has rung since this was last asked. */
    @HotPath
    boolean hasRung() {
        boolean hasRung = isRinging;
        isRinging = false;
        return hasRung;
    }

    @Override
    public String roleName() {
        return "apply-alarm";
    }
}
