package io.grape.store.expiry;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.filter.PayloadReader;
import io.grape.engine.index.PayloadSearcher;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.store.catalog.Collection;
import io.grape.store.ownership.OwnedShards;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the expired points of one store under one schema, in repeated passes. A pass asks the datetime index for
 * candidates, and then reads their payloads in bounded steps, so a faulty index cannot cause a deletion. A point
 * that a pass skips, or whose batch is lost, is found by the next one.
 *
 * <p>Holds no snapshot between steps. Not thread-safe.
 */
public final class ExpiryScan {
    /** Minimum pause between two passes. */
    public static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Rows that await indexing are candidates in every pass, so the pause grows with those that had not expired. */
    private static final long PAUSE_PER_MISS_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(30);

    /** How long an unchanged store goes without an index lookup, if none of its points expires meanwhile. */
    private static final long LOOKAHEAD_MS = TimeUnit.MINUTES.toMillis(1);

    private final Collection collection;
    private final PayloadPath field;
    private final OwnedShards shards;
    private IntIterator candidates = new RoaringBitmap().getIntIterator();
    private long misses;
    private long lastStepNs;
    private long pauseNs;
    private long passSequence = -1;
    private long quietUntilMs = Long.MIN_VALUE;

    /** Limits the work of the steps that share it, and the total size of their batches. */
    public static final class Budget {
        /** Maximum number of points that are read, and therefore of points in a batch. */
        public static final int MAX_POINTS = 2048;

        private int points = MAX_POINTS;
        private int rows = 32 * MAX_POINTS;
        private int identityBytes = 128 << 10;
        private long payloadCost = (4L << 20) * PayloadReader.COST_PER_BYTE;

        /** Creates an unused budget. */
        public Budget() {}

        /** Returns whether a further step would do nothing. */
        public boolean isExhausted() {
            return points <= 0 || rows <= 0 || identityBytes <= 0 || payloadCost <= 0;
        }
    }

    /** Creates a scan whose first pass is due at once. */
    public ExpiryScan(Collection collection, PayloadPath field, OwnedShards shards) {
        this.collection = collection;
        this.field = field;
        this.shards = shards;
    }

    /** Returns whether a pass is due or unfinished. */
    public boolean isDue(long nowNs) {
        return pauseNs == 0 || nowNs - lastStepNs >= pauseNs;
    }

    /**
     * Starts or continues a pass, and returns the expired points that it found, or null.
     *
     * @param nowNs monotonic time
     * @param nowMs time since the epoch
     * @throws io.grape.vectors.model.VectorsException if the store is closed or corrupt
     */
    public @Nullable ExpiryBatch step(long nowNs, long nowMs, Budget budget) {
        List<ExpiryBatch.Expired> found;
        try (StoreView view = collection.store().newView()) {
            view.begin();
            if (!candidates.hasNext()) {
                startPass(view, nowMs);
            }
            found = candidates.hasNext() ? readCandidates(view, nowMs, budget) : List.of();
        }
        lastStepNs = nowNs;
        pauseNs = candidates.hasNext() ? 0 : Math.clamp(misses * PAUSE_PER_MISS_NS, INTERVAL_NS, MAX_PAUSE_NS);
        return found.isEmpty()
                ? null
                : new ExpiryBatch(collection.id(), collection.schema().version(), nowMs, found);
    }

    private void startPass(StoreView view, long nowMs) {
        misses = 0;
        if (view.size() > Budget.MAX_POINTS && collection.store().payloadIndex().isOpening()) {
            // The pass would read every payload.
            return;
        }
        boolean isUnchanged = view.sequence() == passSequence;
        if (isUnchanged && nowMs <= quietUntilMs) {
            return;
        }
        passSequence = view.sequence();
        quietUntilMs = Long.MIN_VALUE;
        try (PayloadSearcher searcher =
                collection.store().payloadIndex().searcher(view, collection.schema(), WorkMeter.UNLIMITED)) {
            long laterMs = nowMs + LOOKAHEAD_MS;
            if (isUnchanged
                    && searcher.candidates(Expiry.condition(field, laterMs)).isEmpty()) {
                quietUntilMs = laterMs;
            } else {
                candidates = searcher.candidates(Expiry.condition(field, nowMs)).getIntIterator();
            }
        }
    }

    private List<ExpiryBatch.Expired> readCandidates(StoreView view, long nowMs, Budget budget) {
        Expiry expiry = Expiry.at(collection.schema(), nowMs);
        List<ExpiryBatch.Expired> found = new ArrayList<>();
        while (candidates.hasNext() && !budget.isExhausted()) {
            int row = candidates.next();
            budget.rows--;
            if (view.isLive(row)) {
                ExpiryBatch.Expired point = isWritable(view, row) ? read(view, row, expiry, budget) : null;
                if (point == null) {
                    misses++;
                } else {
                    found.add(point);
                }
            }
        }
        return found;
    }

    /** Excludes hidden and sealed shards, and those whose migration must first catch up with their writes. */
    private boolean isWritable(StoreView view, int row) {
        int shard = shards.shardOf(collection.id(), view.idHigh(row), view.idLow(row));
        return shards.checkShard(shard) == ErrorCode.OK && !shards.throttled().contains(shard);
    }

    /** The record of a shard key has no payload, so it never expires. */
    private static ExpiryBatch.@Nullable Expired read(StoreView view, int row, Expiry expiry, Budget budget) {
        budget.points--;
        try {
            if (!expiry.includes(view, row, cost -> budget.payloadCost -= cost)) {
                return null;
            }
            KeyedId identity = view.hasShardKeys() ? KeyedRows.identity(view, row, new Row()) : null;
            budget.identityBytes -= identity == null ? 0 : identity.toBytes().length;
            return new ExpiryBatch.Expired(new PointId(view.idHigh(row), view.idLow(row)), view.version(row), identity);
        } catch (DamagedPointException recordedByStore) {
            // The health report names the point, which must not keep the others from expiring.
            return null;
        }
    }
}
