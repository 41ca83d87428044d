package io.grape.store.migration;

import io.grape.shards.migration.group.ChunkCursor;
import io.grape.shards.migration.group.ChunkHeader;
import io.grape.shards.migration.group.ShardChanges;
import io.grape.shards.migration.group.ShardChanges.Change;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.PointReader;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs one attempt of a migration copy round. Reads a shard's rows and sends them in chunks, with a bounded number in
 * flight.
 *
 * <p>The first round scans every point. Each round then sends the current value, or a tombstone, of every point
 * changed after the round's start index. The round that ends at the seal also sends the {@link SealedState}. The
 * last chunk carries an end flag.
 *
 * <p>A round ends only when the {@link ExportDigest} has caught up, so that the final round, which sends it, does
 * not have to wait for its scan.
 *
 * <p>Confined to the proposing thread. Each step visits a bounded number of rows.
 */
public final class CopyRoundSender implements AutoCloseable {
    /** Maximum number of chunks that an attempt has sent and the destination has not applied. */
    public static final int MAX_CHUNKS_IN_FLIGHT = 4;

    private static final int ROWS_PER_STEP = 8192;
    /** Rows scanned for a match before the step's budget is checked again. */
    private static final int ROWS_PER_POLL = 256;

    /** Cost of reading a row, relative to checking only its id. */
    private static final int READ_COST = 32;

    private final ShardSource source;
    private final ShardScope scope;
    private final Plan plan;
    private final ExportDigest digest;
    private final int chunkBytes;
    private final ChunkRows chunk = new ChunkRows();
    private final Map<Integer, PointReader> readers = new HashMap<>();
    private final ArrayDeque<Collection> pendingCollections = new ArrayDeque<>();
    private final ArrayDeque<Change> changedPoints = new ArrayDeque<>();

    private @Nullable SpilledChanges spilled;
    private boolean changesRead;
    private boolean exhausted;
    private boolean finished;
    private int chunkNumber;
    /** The minimum size of the unsent rows in the destination. */
    private long storedBytes;

    /**
     * Describes a copy round.
     *
     * @param migrationId id of the migration
     * @param shard shard being migrated
     * @param from source log index up to which the destination is complete, or 0 in the first round
     * @param to applied index at the start of the round, or the seal index
     * @param attempt attempt number, higher than all earlier ones
     * @param isSealed whether {@code to} is the seal index
     */
    public record Plan(long migrationId, int shard, long from, long to, long attempt, boolean isSealed) {}

    /**
     * @param source replica to read from
     * @param scope selects the shard's rows
     * @param plan round to send
     * @param digest digest of the shard
     * @param chunkBytes size at which a chunk is sent
     */
    public CopyRoundSender(ShardSource source, ShardScope scope, Plan plan, ExportDigest digest, int chunkBytes) {
        this.digest = digest;
        this.chunkBytes = chunkBytes;
        this.source = source;
        this.scope = scope;
        this.plan = plan;
        if (plan.from() == 0) {
            pendingCollections.addAll(source.catalog().allIncludingDropped());
        }
    }

    /** Returns the plan of this round. */
    public Plan plan() {
        return plan;
    }

    /** Returns whether the last chunk has been sent. */
    public boolean isFinished() {
        return finished;
    }

    /** Returns whether the destination has yet to apply a chunk that was sent. */
    public boolean isAwaiting(ChunkCursor cursor) {
        return finished || chunksInFlight(cursor) > 0;
    }

    private int chunksInFlight(ChunkCursor cursor) {
        return chunkNumber - (cursor.attempt() == plan.attempt() ? cursor.nextSequence() : 0);
    }

    private boolean isChunkFull() {
        return Math.max(chunk.length(), storedBytes) >= chunkBytes;
    }

    /**
     * Sends at most one chunk.
     *
     * @param cursor the destination's progress
     * @return the work count
     * @throws VectorsException with {@code STORE_CLOSED} if a store was discarded; the caller must restart the
     *     round
     */
    public int step(ChunkCursor cursor, ChunkTarget target) {
        if (finished || chunksInFlight(cursor) >= MAX_CHUNKS_IN_FLIGHT) {
            return 0;
        }
        if (!exhausted) {
            fill();
        }
        if (!exhausted && !isChunkFull()) {
            return 1;
        }
        int length = Math.min(chunk.length(), 2 * chunkBytes);
        boolean isLast = exhausted && length == chunk.length();
        ChunkHeader header = new ChunkHeader(
                plan.migrationId(),
                plan.shard(),
                plan.from(),
                plan.to(),
                plan.attempt(),
                chunkNumber,
                chunk.count(),
                isLast,
                chunk.crc(length));
        if (target.offer(header, chunk.peek(length), length)) {
            chunkNumber++;
            finished = isLast;
            chunk.consume(length);
            storedBytes = 0;
        }
        return 1;
    }

    private void fill() {
        for (int budget = ROWS_PER_STEP; budget > 0 && !isChunkFull(); ) {
            Collection collection = pendingCollections.peek();
            if (collection != null) {
                budget -= visit(collection);
                continue;
            }
            budget--;
            if (!changesRead) {
                changesRead = true;
                readChanges();
            } else if (!changedPoints.isEmpty()) {
                putChanged(changedPoints.remove());
            } else if (spilled != null && !spilled.isFinished()) {
                spilled.poll(ROWS_PER_POLL, changedPoints::add);
                budget -= ROWS_PER_POLL;
            } else {
                exhausted = tryEndRound();
                return;
            }
        }
    }

    private boolean tryEndRound() {
        if (!digest.advance()) {
            return false;
        }
        byte[] sealedState = plan.isSealed() ? source.sealedState(plan.shard()) : null;
        if (sealedState != null) {
            chunk.putDigest(digest.result());
            chunk.putSealedState(sealedState);
        }
        return true;
    }

    private void readChanges() {
        ShardChanges changes = source.changesAfter(plan.shard(), plan.from());
        changedPoints.addAll(changes.recent());
        if (changes.spillId() != ShardChanges.NO_SPILL) {
            CollectionStore store = source.spillStore(changes.spillId());
            if (store == null) {
                throw new VectorsException(Reason.STORE_CLOSED, "spill store " + changes.spillId() + " was discarded");
            }
            spilled = new SpilledChanges(store, plan.from());
        }
    }

    /** Scans for the shard's next row in a collection, and returns the cost to charge to the step. */
    private int visit(Collection collection) {
        PointReader reader = readers.computeIfAbsent(collection.id(), _ -> scope.scan(collection.store()));
        switch (reader.next(ROWS_PER_POLL, scope.filter(collection.id()))) {
            case END -> pendingCollections.remove();
            case POINT -> {
                putRow(collection, reader.row());
                return READ_COST;
            }
            case PAUSE -> {}
        }
        return ROWS_PER_POLL;
    }

    private void putRow(Collection collection, Row row) {
        chunk.put(ChunkRows.ROW, collection.id(), row);
        storedBytes += ShardImport.minRowBytes(collection);
    }

    private void putChanged(Change point) {
        Collection collection = source.catalog().byIdIncludingDropped(point.collectionId());
        if (collection == null) {
            return;
        }
        PointReader reader = readers.computeIfAbsent(
                collection.id(), id -> collection.store().newReader());
        if (reader.get(point.idHigh(), point.idLow())) {
            putRow(collection, reader.row());
        } else {
            chunk.put(ChunkRows.DELETED, collection.id(), new Row().reset(point.idHigh(), point.idLow(), 0));
        }
    }

    @Override
    public void close() {
        List<PointReader> openReaders = new ArrayList<>(readers.values());
        readers.clear();
        openReaders.forEach(PointReader::close);
        if (spilled != null) {
            spilled.close();
        }
    }
}
