package io.grape.ingest;

import io.grape.client.GrapeClient;
import io.grape.client.SequencedWrites;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.RowReader;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.model.update.WriteExpiry;
import io.grape.model.update.WriteVectors;
import io.grape.platform.RateLimiter;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at an import: reads and validates rows, sends them in batches and checkpoints progress.
 *
 * <p>Exactly-once resumption relies on deterministic batching. A batch depends only on the plan, the
 * {@link IngestLanes lanes} and the row at which the client id was first used. The batch number and lane determine
 * each write's sequence number. The cluster retains a write's outcome until the client acknowledges it, and this
 * class acknowledges only batches covered by a durable checkpoint. After a crash, the next run resends everything
 * after the checkpoint, and the cluster deduplicates the writes that had already committed.
 *
 * <p>If shard ownership changes, the attempt waits for in-flight writes and fails with {@code NOT_OWNER}. The next
 * attempt sends the uncommitted rows under a new client id.
 *
 * <p>Not thread-safe. The client must not be used for other writes, and its request timeout must be at least
 * {@link IngestSettings#stallTimeout}.
 */
final class FileIngest {
    /**
     * Maximum number of writes beyond the saved checkpoint. Must not exceed the cluster's per-client deduplication
     * window.
     */
    static final int DEDUPLICATION_WINDOW = 256;

    /** Leaves space in a log entry for the fixed fields of the write. */
    private static final int MAX_POINT_BYTES = MessageLimits.MAX_ENTRY_BYTES - 4096;

    private static final int CHECKPOINT_WRITES = 64;
    private static final long WINDOW_POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long POLL_INTERVAL_MS = 100;

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final RowPlan plan;
    private final IngestSettings settings;
    private final ProgressListener progress;
    private final IngestCheckpoint initialCheckpoint;
    private final IngestLanes lanes;
    private final SequencedWrites writes;
    private final BatchTracker tracker;
    private final int maxInFlight;
    private final Semaphore permits;
    private final RateLimiter rateLimiter;
    private final LaneBatches batch;
    private final long startNs = System.nanoTime();
    private @Nullable SearchProbe probe;
    private String cursor;
    private long batchFirstRow;
    private long sentPoints;
    private long savedBatches;
    private long savedNs = startNs;
    private long lastProgressNs = startNs;

    /**
     * @param client client configured with the checkpoint's client id and next sequence number
     * @param collection destination collection
     * @param initialCheckpoint checkpoint to start from; must match {@code lanes}
     * @param lanes partitioning of each batch by group
     */
    FileIngest(
            GrapeClient client,
            CollectionInfo collection,
            RowPlan plan,
            IngestSettings settings,
            ProgressListener progress,
            IngestCheckpoint initialCheckpoint,
            IngestLanes lanes) {
        this.client = client;
        this.collection = collection;
        this.plan = plan;
        this.settings = settings;
        this.progress = progress;
        this.initialCheckpoint = initialCheckpoint;
        this.lanes = lanes;
        this.writes = client.bulk().sequenced();
        this.tracker = new BatchTracker(initialCheckpoint);
        this.maxInFlight = maxInFlight(settings, lanes);
        this.permits = new Semaphore(maxInFlight);
        this.rateLimiter = new RateLimiter(settings.maxRate(), 0);

        this.batch = new LaneBatches(collection, plan, lanes);
        this.cursor = initialCheckpoint.position().cursor();
        this.batchFirstRow = initialCheckpoint.rows();
        this.sentPoints = initialCheckpoint.points();
        this.savedBatches = initialCheckpoint.batches();
    }

    /** Returns the in-flight write limit, which allows at least one complete batch. */
    static int maxInFlight(IngestSettings settings, IngestLanes lanes) {
        return Math.max(settings.inFlight(), lanes.count());
    }

    /**
     * Imports the rest of the file.
     *
     * @throws IOException if file I/O fails
     * @throws GrapeException if the file is invalid or a write fails; the saved checkpoint allows a later run to
     *     resume
     */
    IngestResult run() throws IOException {
        acknowledge(initialCheckpoint);
        try (RowReader source = plan.open();
                RejectFile rejects = new RejectFile(
                        settings.rejects(),
                        initialCheckpoint.position().rejected(),
                        initialCheckpoint.position().rejectsLength());
                SearchProbe searchProbe = openProbe()) {
            probe = searchProbe;
            try {
                source.resume(initialCheckpoint.rows(), cursor);
                lastProgressNs = System.nanoTime();
                long rows = readAndSend(source, rejects);
                lastProgressNs = System.nanoTime(); // Embedding the last batch may have taken long.
                awaitAll(source, rejects);
                rejects.flush();
                IngestResult result = result(rows, rejects, searchProbe);
                Files.deleteIfExists(settings.checkpoint());
                return result;
            } catch (GrapeException ex) {
                throw abort(ex, source, rejects);
            }
        }
    }

    private void acknowledge(IngestCheckpoint checkpoint) {
        writes.acknowledgeThrough(checkpoint.sequenceOf(checkpoint.batches(), 0) - 1);
    }

    private @Nullable SearchProbe openProbe() {
        if (settings.maxSearchP99() == null) {
            return null;
        }
        LatencyBudget budget = new LatencyBudget(settings.maxSearchP99().toNanos(), settings.maxRate());
        return new SearchProbe(client, collection, budget, rateLimiter, tracker::committedPoints);
    }

    private long readAndSend(RowReader source, RejectFile rejects) throws IOException {
        long rows = initialCheckpoint.rows();
        InputRow row = batch.spareRow();
        while (source.next(row)) {
            long length = row.isValid() ? validate(row) : 0;
            if (!row.isValid()) {
                rejects.add(row);
                rows++;
                cursor = source.cursor();
                continue;
            }
            int lane = batch.laneOf(row);
            if (!batch.fits(lane, length)) {
                send(rows, source, rejects);
            }
            batch.add(
                    lane,
                    (int) (rows - batchFirstRow),
                    initialCheckpoint.committedRows().contains(rows),
                    row,
                    length);
            rows++;
            cursor = source.cursor();
            if (probe != null && probe.needsQuery() && row.vector().length > 0) {
                probe.setQuery(row.vector().clone());
            }
            if (batch.isFull(lane)) {
                send(rows, source, rejects);
            }
            row = batch.spareRow();
        }
        if (!batch.isEmpty()) {
            send(rows, source, rejects);
        }
        return rows;
    }

    /**
     * Returns a row's encoded length, or marks it as rejected. The server would reject the entire write for one invalid
     * row.
     */
    private long validate(InputRow row) {
        try {
            byte[] payload = row.payload();
            Updates.checkPayloadSize("the row", payload == null ? 0 : payload.length);
            PayloadPath expiryField = collection.schema().expiryField();
            if (payload != null && expiryField != null) {
                WriteExpiry.check(Payloads.parse(payload), expiryField);
            }
            if (batch.isPlain(row)) {
                validatePlain(row);
            } else {
                Update upsert = Update.upsert(row.point());
                Updates.checkVectors(upsert, collection.schema());
                WriteVectors.check(upsert, collection.schema());
            }
            long length = batch.encodedLength(row);
            if (length > MAX_POINT_BYTES) {
                row.reject(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "point has " + length + " bytes; the maximum is " + MAX_POINT_BYTES);
            }
            return length;
        } catch (ModelException invalid) {
            row.reject(invalid.code(), String.valueOf(invalid.getMessage()));
            return 0;
        }
    }

    private void validatePlain(InputRow row) {
        float[] vector = row.vector();
        if (vector.length != collection.dimension()) {
            row.reject(
                    ErrorCode.DIMENSION_MISMATCH,
                    "vector has " + vector.length + " dimensions, but the collection expects "
                            + collection.dimension());
        }
        if (!(Updates.squaredNorm(vector) <= Updates.MAX_NORM * Updates.MAX_NORM)) {
            row.reject(ErrorCode.NOT_FINITE, "vector contains NaN or infinity, or its norm overflows float32");
        } else if (vector.length == collection.dimension()) {
            VectorColumn column = collection.schema().denseDefault();
            if (column != null && !WriteVectors.fits(vector, vector.length, column.spec())) {
                row.reject(ErrorCode.BAD_REQUEST, WriteVectors.describeLoss("the row", vector, column));
            }
        }
    }

    private void send(long rows, RowReader source, RejectFile rejects) throws IOException {
        sentPoints += batch.size();
        IngestCheckpoint.Boundary end =
                new IngestCheckpoint.Boundary(rows, sentPoints, rejects.count(), rejects.length(), cursor);
        @Nullable BitSet[] rowsByLane = batch.rows();
        int writeCount =
                (int) Arrays.stream(rowsByLane).filter(Objects::nonNull).count();
        if (writeCount > 0) {
            awaitRate(batch.pendingPoints());
        }
        awaitWindow(source, rejects);
        acquirePermits(writeCount, source, rejects);
        GrapeException failure = tracker.failure();
        if (failure != null) {
            permits.release(writeCount);
            throw failure;
        }
        long batchNumber = tracker.register(end, rowsByLane);
        for (int lane = 0; lane < rowsByLane.length; lane++) {
            if (rowsByLane[lane] != null) {
                write(batchNumber, lane);
            }
        }
        batch.clear();
        batchFirstRow = rows;
    }

    /** Blocks until the points may be sent. That time does not count as a stall. */
    private void awaitRate(int points) {
        long nowNs = System.nanoTime();
        long deadlineNs = nowNs + rateLimiter.reserve(points, nowNs);
        while (deadlineNs - nowNs > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(deadlineNs - nowNs);
            nowNs = System.nanoTime();
            lastProgressNs = nowNs;
        }
    }

    private void write(long batchNumber, int lane) {
        int count = batch.pendingPointsIn(lane);
        try {
            CompletableFuture<WriteResult> _ = batch.send(lane, writes, initialCheckpoint.sequenceOf(batchNumber, lane))
                    .whenComplete((result, error) -> onWriteComplete(batchNumber, lane, count, result, error));
        } catch (GrapeException rejection) {
            // Nothing was sent, for example because the lane's points now span several groups.
            onWriteComplete(batchNumber, lane, count, null, rejection);
        }
    }

    private void onWriteComplete(
            long batchNumber, int lane, int points, @Nullable WriteResult result, @Nullable Throwable error) {
        if (result != null) {
            tracker.onCommitted(batchNumber, lane, points, (int) result.replaced(), result.duplicate());
        } else {
            GrapeException cause = error instanceof GrapeException rejection
                    ? rejection
                    : new GrapeException(ErrorCode.INTERNAL, "batch write failed: " + error);
            tracker.onFailed(batchNumber, lane, cause, mayBeCommitted(cause.code()));
        }
        permits.release();
    }

    /**
     * Returns whether a write that failed with this code may still have committed. Losing the media driver fails
     * writes that were already sent. Checks that run before the log, and therefore before deduplication, can reject a
     * retry whose original committed.
     */
    static boolean mayBeCommitted(ErrorCode code) {
        return switch (code) {
            case TIMED_OUT, OUTCOME_UNKNOWN, CLIENT_CLOSED, LEADERSHIP_LOST, SESSION_EXPIRED, INTERNAL, IO_FAILURE ->
                true;
            case MEMORY_LIMIT, STORAGE_FULL, FORBIDDEN, RATE_LIMITED, STRICT_MODE_VIOLATION -> true;
            default -> false;
        };
    }

    /** Waits until the next batch's sequence numbers fit in the deduplication window. */
    private void awaitWindow(RowReader source, RejectFile rejects) throws IOException {
        while ((tracker.nextBatchNumber() + 1 - savedBatches) * lanes.count() > DEDUPLICATION_WINDOW) {
            checkpointAndReport(source, rejects, true);
            if ((tracker.nextBatchNumber() + 1 - savedBatches) * lanes.count() > DEDUPLICATION_WINDOW) {
                if (tracker.failure() != null) {
                    return;
                }
                checkStallTimeout();
                LockSupport.parkNanos(WINDOW_POLL_INTERVAL_NS);
            }
        }
    }

    private void checkStallTimeout() {
        if (System.nanoTime() - lastProgressNs > settings.stallTimeout().toNanos()) {
            throw new GrapeException(
                    ErrorCode.TIMED_OUT,
                    "import stalled: no response for " + settings.stallTimeout().toSeconds() + " s");
        }
    }

    /** Waits for in-flight permits while continuing to report progress and save checkpoints. */
    private void acquirePermits(int count, RowReader source, RejectFile rejects) throws IOException {
        try {
            while (!permits.tryAcquire(count, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                checkpointAndReport(source, rejects, false);
                checkStallTimeout();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(ErrorCode.TIMED_OUT, "interrupted while waiting for responses", interrupted);
        }
        try {
            checkpointAndReport(source, rejects, false);
        } catch (GrapeException failure) {
            // Otherwise abort would wait for these permits until the stall timeout.
            permits.release(count);
            throw failure;
        }
    }

    private void checkpointAndReport(RowReader source, RejectFile rejects, boolean saveNow) throws IOException {
        long now = System.nanoTime();
        IngestCheckpoint checkpoint = tracker.checkpoint();
        long unsavedBatches = checkpoint.batches() - savedBatches;
        if (unsavedBatches > 0) {
            lastProgressNs = now;
        }
        if (unsavedBatches * lanes.count() >= CHECKPOINT_WRITES
                || (unsavedBatches > 0 && saveNow)
                || (unsavedBatches > 0
                        && now - savedNs >= settings.checkpointInterval().toNanos())) {
            rejects.flush();
            checkpoint.save(settings.checkpoint());
            acknowledge(checkpoint);
            savedBatches = checkpoint.batches();
            savedNs = now;
        }
        progress.onProgress(source.progress(), tracker.committedPoints() - initialCheckpoint.points(), rejects.count());
    }

    private void awaitAll(RowReader source, RejectFile rejects) throws IOException {
        acquirePermits(maxInFlight, source, rejects);
        permits.release(maxInFlight);
        GrapeException failure = tracker.failure();
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Waits for in-flight writes so that their outcomes are known, saves a checkpoint, and returns an error that
     * explains how to resume.
     */
    private GrapeException abort(GrapeException cause, RowReader source, RejectFile rejects) throws IOException {
        if (cause.code() != ErrorCode.TIMED_OUT) {
            try {
                acquirePermits(maxInFlight, source, rejects);
            } catch (GrapeException timeout) {
                cause.addSuppressed(timeout);
            }
        }
        rejects.flush();
        IngestCheckpoint finalCheckpoint =
                tracker.finalCheckpoint(UUID.randomUUID().getMostSignificantBits());
        finalCheckpoint.save(settings.checkpoint());
        return new GrapeException(
                cause.code(),
                cause.getMessage() + ". Progress is saved through the first " + finalCheckpoint.rows()
                        + " rows; run the same command again to resume.",
                cause);
    }

    private IngestResult result(long rows, RejectFile rejects, @Nullable SearchProbe searchProbe) {
        IngestCheckpoint checkpoint = tracker.checkpoint();

        return new IngestResult(
                rows,
                checkpoint.points(),
                checkpoint.points() - checkpoint.replaced(),
                rejects.count(),
                checkpoint.batches(),
                tracker.duplicates(),
                initialCheckpoint.rows(),
                checkpoint.points() - initialCheckpoint.points(),
                System.nanoTime() - startNs,
                searchProbe == null ? 0 : searchProbe.lastP99Ns(),
                settings.rejects(),
                0);
    }
}
