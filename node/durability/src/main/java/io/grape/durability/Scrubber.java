package io.grape.durability;

import io.grape.platform.RateLimiter;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.vectors.model.VectorsException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Verifies the checksums of all stored data at a limited rate, so that corruption in rarely read points is found while
 * other replicas are still intact. Runs on the monitor thread.
 */
public final class Scrubber implements Agent {
    /** Keeps a node with little data mostly idle. */
    static final long PAUSE_BETWEEN_PASSES_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_BURST_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long STEP_BYTES = 256 << 10;

    private final Supplier<List<HostedGroup>> groups;
    private final List<Target> otherFiles;
    private final long bytesPerSecond;
    private final RateLimiter rate;
    private final NanoClock clock;
    private final ArrayDeque<Target> remaining = new ArrayDeque<>();
    private final AtomicLong verifiedBytes = new AtomicLong();
    private long nextPassNs;

    /** Files that are verified in steps. */
    @FunctionalInterface
    public interface Target {
        /** Verifies about {@code maxBytes} more, and returns the bytes verified, or 0 once at the end of a pass. */
        long step(long maxBytes);
    }

    /**
     * @param groups the local data groups
     * @param otherFiles what to verify besides their stores
     * @param bytesPerSecond maximum average rate, or 0 to verify nothing
     * @param clock monotonic clock
     */
    public Scrubber(Supplier<List<HostedGroup>> groups, List<Target> otherFiles, long bytesPerSecond, NanoClock clock) {
        this.otherFiles = List.copyOf(otherFiles);
        this.groups = groups;
        this.bytesPerSecond = bytesPerSecond;
        this.rate = new RateLimiter((double) bytesPerSecond, MAX_BURST_NS);
        this.clock = clock;
        this.nextPassNs = clock.nanoTime() + PAUSE_BETWEEN_PASSES_NS;
    }

    @Override
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (bytesPerSecond == 0 || nowNs - nextPassNs < 0) {
            return 0;
        }
        if (remaining.isEmpty()) {
            for (HostedGroup group : groups.get()) {
                group.state().stores().collections().allIncludingDropped().forEach(collection -> {
                    remaining.add(maxBytes -> step(group, collection, maxBytes));
                    remaining.add(maxBytes -> collection.store().payloadIndex().scrub(maxBytes));
                });
            }
            remaining.addAll(otherFiles);
        }
        while (!remaining.isEmpty() && rate.delayNs(STEP_BYTES, nowNs) == 0) {
            long bytes = remaining.getFirst().step(STEP_BYTES);
            if (bytes == 0) {
                remaining.removeFirst();
            }
            verifiedBytes.addAndGet(bytes);
            rate.reserve(bytes, nowNs);
        }
        if (remaining.isEmpty()) {
            nextPassNs = nowNs + PAUSE_BETWEEN_PASSES_NS;
        }
        return 0;
    }

    /** Returns the bytes verified, or 0 if this pass is finished with the store. */
    private static long step(HostedGroup group, Collection collection, long maxBytes) {
        try {
            return group.isQuarantined() ? 0 : collection.store().scrub(maxBytes);
        } catch (VectorsException ex) {
            group.state().quarantine().absorb(collection.id(), ex);
            return 0;
        }
    }

    /** Returns the number of bytes verified so far. Thread-safe. */
    public long verifiedBytes() {
        return verifiedBytes.get();
    }

    @Override
    public String roleName() {
        return "scrub";
    }
}
