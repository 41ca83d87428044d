package io.grape.store.digest;

import io.grape.codecs.sbe.DigestResultDecoder;
import io.grape.shards.migration.ContentDigest;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.events.StoreEvents;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes a replica's shard digests and compares them with the leader's. A mark that is superseded before its scan
 * starts is skipped, which keeps log replay cheap.
 *
 * <p>The apply thread calls {@link #onMark} and {@link #onLeaderResult}. A background thread calls {@link #doWork} and
 * {@link #close}. The other methods are thread-safe.
 */
public final class GroupDigests implements CheckResult, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDigests.class);

    private final int groupId;
    private final int shardBits;
    private final AtomicReference<@Nullable ShardDigestScan> nextScan = new AtomicReference<>();
    private final ConcurrentLinkedQueue<LeaderDigest> received = new ConcurrentLinkedQueue<>();
    /** Leader digests whose local scan is still running or queued. */
    private final Set<LeaderDigest> pending = new HashSet<>();

    private volatile @Nullable ShardDigestScan scan;
    private volatile ShardContents contents = ShardContents.NONE;
    private volatile long divergedIndex = -1;
    private volatile long comparisons;
    private volatile long mismatches;

    private record LeaderDigest(long markIndex, int shard, ContentDigest digest) {}

    /**
     * @param shardCount number of shards, a power of two
     */
    public GroupDigests(int groupId, int shardCount) {
        this.groupId = groupId;
        this.shardBits = Integer.numberOfTrailingZeros(shardCount);
    }

    @Override
    public int groupId() {
        return groupId;
    }

    /**
     * Requests a digest of the rows as of this log index.
     *
     * @param owns tests whether the group currently owns a shard
     */
    public void onMark(long index, Catalog<Collection> catalog, IntPredicate owns) {
        ShardDigestScan replaced = nextScan.getAndSet(new ShardDigestScan(index, shardBits, catalog, owns));
        if (replaced != null) {
            replaced.close();
        }
    }

    /** Receives the leader's digests. The decoder is valid only during the call. */
    public void onLeaderResult(DigestResultDecoder result) {
        long markIndex = result.markIndex();
        for (DigestResultDecoder.ShardsDecoder entry : result.shards()) {
            ContentDigest digest = new ContentDigest(entry.rows(), entry.digestHigh(), entry.digestLow());
            received.add(new LeaderDigest(markIndex, entry.shard(), digest));
        }
    }

    /**
     * Advances the scan and compares the digests that are available.
     *
     * @param maxRows maximum number of rows to digest
     * @return the work count
     */
    public int doWork(int maxRows) {
        int work = advanceScan(maxRows);
        for (LeaderDigest expected = received.poll(); expected != null; expected = received.poll()) {
            work++;
            pending.add(expected);
        }
        if (!pending.isEmpty()) {
            pending.removeIf(this::tryResolve);
        }
        return work;
    }

    private int advanceScan(int maxRows) {
        if (scan == null) {
            scan = nextScan.getAndSet(null);
        }
        ShardDigestScan current = scan;
        if (current == null) {
            return 0;
        }
        try {
            if (current.step(maxRows)) {
                if (!current.isInvalid()) {
                    contents = current.contents();
                }
                scan = null;
            }
        } catch (VectorsException ex) {
            if (ex.reason() != Reason.STORE_CLOSED) {
                throw ex;
            }
            // A collection was dropped or a snapshot was installed. Abandon the scan and wait for the next mark.
            current.close();
            scan = null;
        }
        return 1;
    }

    /** Compares a digest if possible. Returns false only if its local scan is still pending. */
    private boolean tryResolve(LeaderDigest expected) {
        return compare(expected) || !(matchesMark(scan, expected) || matchesMark(nextScan.get(), expected));
    }

    private static boolean matchesMark(@Nullable ShardDigestScan scan, LeaderDigest expected) {
        return scan != null && scan.index() == expected.markIndex();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private boolean compare(LeaderDigest expected) {
        ShardContents localContents = contents;
        if (localContents.index() != expected.markIndex()) {
            return false;
        }
        ContentDigest localDigest = localContents.digest(expected.shard());
        boolean differs = !localDigest.equals(expected.digest());
        comparisons++;
        if (differs) {
            mismatches++;
            divergedIndex = expected.markIndex();
            LOG.error(
                    "Replica diverged from the leader: group={} shard={} index={} rows={} leaderRows={}. "
                            + "The one that differs from a majority will be quarantined",
                    groupId,
                    expected.shard(),
                    expected.markIndex(),
                    localDigest.rows(),
                    expected.digest().rows());
            StoreEvents.shardDivergence(groupId, expected.shard(), expected.markIndex());
        }

        return true;
    }

    /** Returns whether a scan is running or queued. */
    public boolean isScanning() {
        return nextScan.get() != null || scan != null;
    }

    @Override
    public ShardContents contents() {
        return contents;
    }

    @Override
    public boolean differsFromLeader() {
        return divergedIndex == contents.index();
    }

    /** Returns the number of comparisons that found a difference. */
    public long mismatches() {
        return mismatches;
    }

    /** Returns the number of shard digests compared with the leader's. */
    public long comparisons() {
        return comparisons;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(scan, nextScan.getAndSet(null));
        scan = null;
    }
}
