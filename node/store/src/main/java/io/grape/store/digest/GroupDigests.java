package io.grape.store.digest;

import io.grape.codecs.sbe.DigestResultDecoder;
import io.grape.shards.migration.ContentDigest;
import io.grape.store.events.StoreEvents;
import io.grape.store.state.Catalog;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes a replica's shard digests and compares them with the leader's. A mark that is superseded before its scan
 * starts is skipped, which keeps log replay cheap.
 *
 * <p>The apply thread calls {@link #mark} and {@link #expect}. A background thread calls {@link #doWork} and
 * {@link #close}. The other methods are thread-safe.
 */
public final class GroupDigests implements ShardChecks, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDigests.class);

    private final int groupId;
    private final int shardBits;
    private final AtomicReference<@Nullable ShardWalk> next = new AtomicReference<>();
    private final ConcurrentLinkedQueue<Expected> told = new ConcurrentLinkedQueue<>();
    /** Leader digests whose local scan is still running or queued. */
    private final Set<Expected> waiting = new HashSet<>();

    private final AtomicIntegerArray damaged;
    private volatile @Nullable ShardWalk walk;
    private volatile ShardContents contents = ShardContents.NONE;
    private volatile long compared;
    private volatile long mismatches;

    private record Expected(long markIndex, int shard, ContentDigest digest) {}

    /**
     * @param shardCount number of shards, a power of two
     */
    public GroupDigests(int groupId, int shardCount) {
        this.groupId = groupId;
        this.shardBits = Integer.numberOfTrailingZeros(shardCount);
        this.damaged = new AtomicIntegerArray(shardCount);
    }

    /** Returns the group id. */
    public int groupId() {
        return groupId;
    }

    @Override
    public void mark(long index, Catalog catalog, IntPredicate owns) {
        ShardWalk replaced = next.getAndSet(new ShardWalk(index, shardBits, catalog, owns));
        if (replaced != null) {
            replaced.close();
        }
    }

    @Override
    public void expect(DigestResultDecoder result) {
        long markIndex = result.markIndex();
        for (DigestResultDecoder.ShardsDecoder each : result.shards()) {
            ContentDigest digest = new ContentDigest(each.rows(), each.digestHigh(), each.digestLow());
            told.add(new Expected(markIndex, each.shard(), digest));
        }
    }

    /**
     * Advances the scan and compares the digests that are available.
     *
     * @param rows maximum number of rows to digest
     * @return the work count
     */
    public int doWork(int rows) {
        int work = walkOn(rows);
        for (Expected each = told.poll(); each != null; each = told.poll()) {
            work++;
            waiting.add(each);
        }
        if (!waiting.isEmpty()) {
            waiting.removeIf(this::isSettled);
        }
        return work;
    }

    private int walkOn(int rows) {
        if (walk == null) {
            walk = next.getAndSet(null);
        }
        ShardWalk going = walk;
        if (going == null) {
            return 0;
        }
        try {
            if (going.step(rows)) {
                contents = going.contents();
                walk = null;
            }
        } catch (VectorsException closed) {
            if (closed.reason() != Reason.STORE_CLOSED) {
                throw closed;
            }
            // A collection was dropped or a snapshot was installed. Abandon the scan and wait for the next mark.
            going.close();
            walk = null;
        }
        return 1;
    }

    /** Compares a digest if possible. Returns false only if its local scan is still pending. */
    private boolean isSettled(Expected each) {
        return compare(each) || !(isOf(walk, each) || isOf(next.get(), each));
    }

    private static boolean isOf(@Nullable ShardWalk walk, Expected each) {
        return walk != null && walk.index() == each.markIndex();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private boolean compare(Expected each) {
        ShardContents mine = contents;
        if (mine.index() != each.markIndex()) {
            return false;
        }
        ContentDigest here = mine.digest(each.shard());
        boolean differs = !here.equals(each.digest());
        compared++;
        if (differs) {
            mismatches++;
            LOG.error(
                    "Replica diverged from the leader: group={} shard={} index={} rows={} leaderRows={}. " + "Compare both with a third replica and replace the one that differs",
                    groupId,
                    each.shard(),
                    each.markIndex(),
                    here.rows(),
                    each.digest().rows());
            StoreEvents.shardDamage(groupId, each.shard(), each.markIndex());
        }
        damaged.set(each.shard(), differs ? 1 : 0);
        return true;
    }

    /** Returns whether a scan is running or queued. */
    public boolean isWalking() {
        return next.get() != null || walk != null;
    }

    /** Returns the result of the last completed scan. */
    public ShardContents contents() {
        return contents;
    }

    /** Returns whether the last comparison of a shard found a difference. */
    public boolean isDamaged(int shard) {
        return damaged.get(shard) != 0;
    }

    /** Returns the number of comparisons that found a difference. */
    public long mismatches() {
        return mismatches;
    }

    /** Returns the number of shard digests compared with the leader's. */
    public long compared() {
        return compared;
    }

    @Override
    public void close() {
        ShardWalk going = walk;
        walk = null;
        if (going != null) {
            going.close();
        }
        ShardWalk waitingToGo = next.getAndSet(null);
        if (waitingToGo != null) {
            waitingToGo.close();
        }
    }
}
