package io.grape.cli.ingest;

import io.grape.cli.ingest.format.InputRow;
import io.grape.cli.ingest.format.RowSource;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.SequencedWrites;
import io.grape.client.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorCheck;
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
 * One attempt at importing a file: reads and validates rows, sends them in batches and checkpoints progress.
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
 * {@link IngestSettings#patience}.
 */
final class FileIngest {
    /**
     * Maximum number of writes beyond the saved checkpoint. Must not exceed the cluster's per-client deduplication
     * window.
     */
    private static final int WINDOW = 256;

    private static final int CHECKPOINT_WRITES = 64;
    private static final long WINDOW_LOOK_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LOOK_MS = 100;

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final IngestPlan plan;
    private final IngestSettings settings;
    private final IngestProgress progress;
    private final IngestCheckpoint from;
    private final IngestLanes lanes;
    private final SequencedWrites writes;
    private final IngestLedger ledger;
    private final int mostInFlight;
    private final Semaphore places;
    private final Pace pace;
    private final Metric metric;
    private final LaneBatches batch;
    private final long startNs = System.nanoTime();
    private @Nullable SearchProbe probe;
    private long batchFirstRow;
    private long sentPoints;
    private long savedBatches;
    private long savedNs = startNs;
    private long heardNs = startNs;

    /**
     * @param client client configured with the checkpoint's client id and next sequence number
     * @param collection destination collection
     * @param from checkpoint to start from; must match {@code lanes}
     * @param lanes partitioning of each batch by group
     */
    FileIngest(
            GrapeClient client,
            CollectionInfo collection,
            IngestPlan plan,
            IngestSettings settings,
            IngestProgress progress,
            IngestCheckpoint from,
            IngestLanes lanes) {
        this.client = client;
        this.collection = collection;
        this.plan = plan;
        this.settings = settings;
        this.progress = progress;
        this.from = from;
        this.lanes = lanes;
        this.writes = client.sequenced();
        this.ledger = new IngestLedger(from);
        this.mostInFlight = mostInFlight(settings, lanes);
        this.places = new Semaphore(mostInFlight);
        this.pace = new Pace(System::nanoTime, settings.maxRate());
        this.metric = Metric.valueOf(collection.metric().name());
        this.batch = new LaneBatches(collection, plan, lanes);
        this.batchFirstRow = from.rows();
        this.sentPoints = from.points();
        this.savedBatches = from.batches();
    }

    /** Returns the in-flight write limit, which allows at least one complete batch. */
    static int mostInFlight(IngestSettings settings, IngestLanes lanes) {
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
        acknowledge(from);
        try (RowSource source = plan.format().open(plan.file(), plan.options());
                RejectFile rejects = new RejectFile(
                        settings.rejects(),
                        from.reached().rejected(),
                        from.reached().rejectsLength());
                SearchProbe measuring = openProbe()) {
            probe = measuring;
            try {
                source.skip(from.rows());
                long rows = readAndSend(source, rejects);
                awaitAll(source, rejects);
                rejects.flush();
                Files.deleteIfExists(settings.checkpoint());
                return result(rows, rejects, measuring);
            } catch (GrapeException stopped) {
                throw stop(stopped, source, rejects);
            }
        } finally {
            progress.finish();
        }
    }

    private void acknowledge(IngestCheckpoint reached) {
        client.acknowledgeThrough(reached.sequenceOf(reached.batches(), 0) - 1);
    }

    private @Nullable SearchProbe openProbe() {
        if (settings.maxSearchP99() == null) {
            return null;
        }
        LatencyBudget budget = new LatencyBudget(settings.maxSearchP99().toNanos(), settings.maxRate());
        return new SearchProbe(client, collection, budget, pace, ledger::committedPoints);
    }

    private long readAndSend(RowSource source, RejectFile rejects) throws IOException {
        InputRow row = new InputRow();
        long rows = from.rows();
        while (source.next(row)) {
            String unfit = check(row);
            if (unfit != null) {
                rejects.add(row, row.code(), unfit);
                rows++;
                continue;
            }
            int lane = batch.laneOf(row.idMost(), row.idLeast());
            byte[] payload = row.payload();
            if (!batch.fits(lane, payload == null ? 0 : payload.length)) {
                send(rows, source, rejects);
            }
            batch.add(lane, (int) (rows - batchFirstRow), from.done().has(rows), row);
            rows++;
            if (probe != null && probe.needsQuery()) {
                probe.query(row.vector().clone());
            }
            if (batch.isFull(lane)) {
                send(rows, source, rejects);
            }
        }
        if (!batch.isEmpty()) {
            send(rows, source, rejects);
        }
        return rows;
    }

    /**
     * Returns the reason that a row is invalid, or null if it is valid. The server would reject the entire write for
     * one invalid row.
     */
    private @Nullable String check(InputRow row) {
        if (row.isUsable() && row.dimension() != collection.dimension()) {
            row.reject(
                    ErrorCode.DIMENSION_MISMATCH,
                    "vector has " + row.dimension() + " dimensions, but the collection expects " + collection.dimension());
        }
        if (row.isUsable()) {
            double squares = 0;
            for (float component : row.vector()) {
                squares += (double) component * component;
            }
            switch (VectorCheck.verdict(squares, metric)) {
                case OK -> {}
                case NOT_FINITE ->
                    row.reject(
                            ErrorCode.NOT_FINITE,
                            "vector contains NaN or infinity, or its norm overflows float32");
                case ZERO_VECTOR -> row.reject(ErrorCode.ZERO_VECTOR, "zero vectors are not allowed with the cosine metric");
            }
        }
        byte[] payload = row.payload();
        int length = payload == null ? 0 : payload.length;
        if (row.isUsable()
                && (length > plan.maxPayload() || !LaneBatches.fits(1, collection.dimension(), length, plan))) {
            row.reject(
                    ErrorCode.PAYLOAD_TOO_LARGE,
                    "payload of " + length + " bytes is too large; the limits are " + plan.maxPayload() + " bytes per payload and " + plan.batchBytes() + " per message");
        }
        return row.isUsable() ? null : row.reason();
    }

    private void send(long rows, RowSource source, RejectFile rejects) throws IOException {
        sentPoints += batch.size();
        IngestCheckpoint.Boundary end =
                new IngestCheckpoint.Boundary(rows, sentPoints, rejects.count(), rejects.length());
        @Nullable BitSet[] rowsOfParts = batch.rows();
        int parts = (int) Arrays.stream(rowsOfParts).filter(Objects::nonNull).count();
        if (parts > 0 && pace.await(batch.unwritten())) {
            heardNs = System.nanoTime();
        }
        awaitWindow(source, rejects);
        takePlaces(parts, source, rejects);
        GrapeException failure = ledger.failure();
        if (failure != null) {
            places.release(parts);
            throw failure;
        }
        long number = ledger.open(end, rowsOfParts);
        for (int lane = 0; lane < rowsOfParts.length; lane++) {
            if (rowsOfParts[lane] != null) {
                write(number, lane);
            }
        }
        batch.clear();
        batchFirstRow = rows;
    }

    private void write(long number, int lane) {
        PointBatch points = batch.points(lane);
        int count = points.size();
        try {
            CompletableFuture<WriteResult> _ = writes.upsertAsync(collection, points, from.sequenceOf(number, lane))
                    .whenComplete((result, error) -> settle(number, lane, count, result, error));
        } catch (GrapeException refused) {
            // Nothing was sent, for example because the lane's points now span several groups.
            settle(number, lane, count, null, refused);
        }
    }

    private void settle(long number, int lane, int points, @Nullable WriteResult result, @Nullable Throwable error) {
        if (result != null) {
            ledger.committed(number, lane, points, result.duplicate());
        } else {
            GrapeException why = error instanceof GrapeException refused
                    ? refused
                    : new GrapeException(ErrorCode.INTERNAL, "batch write failed: " + error);
            ledger.failed(number, lane, why, mayBeCommitted(why.code()));
        }
        places.release();
    }

    /**
     * Returns whether a write that failed with this code may still have committed. Losing the media driver fails
     * writes that were already sent. Checks that run before the log, and therefore before deduplication, can reject a
     * retry whose original committed.
     */
    static boolean mayBeCommitted(ErrorCode code) {
        return switch (code) {
            case TIMED_OUT, CLIENT_CLOSED, LEADERSHIP_LOST, SESSION_EXPIRED, INTERNAL, IO_FAILURE -> true;
            case MEMORY_LIMIT, STORAGE_FULL, FORBIDDEN -> true;
            default -> false;
        };
    }

    /** Waits until the next batch's sequence numbers fit in the deduplication window. */
    private void awaitWindow(RowSource source, RejectFile rejects) throws IOException {
        while ((ledger.next() + 1 - savedBatches) * lanes.count() > WINDOW) {
            housekeeping(source, rejects, true);
            if ((ledger.next() + 1 - savedBatches) * lanes.count() > WINDOW) {
                if (ledger.failure() != null) {
                    return;
                }
                checkPatience();
                LockSupport.parkNanos(WINDOW_LOOK_NS);
            }
        }
    }

    private void checkPatience() {
        if (System.nanoTime() - heardNs > settings.patience().toNanos()) {
            throw new GrapeException(
                    ErrorCode.TIMED_OUT, "import stalled: no response for " + settings.patience().toSeconds() + " s");
        }
    }

    /** Waits for in-flight permits while continuing to report progress and save checkpoints. */
    private void takePlaces(int count, RowSource source, RejectFile rejects) throws IOException {
        try {
            while (!places.tryAcquire(count, LOOK_MS, TimeUnit.MILLISECONDS)) {
                housekeeping(source, rejects, false);
                checkPatience();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(ErrorCode.TIMED_OUT, "interrupted while waiting for responses", interrupted);
        }
        housekeeping(source, rejects, false);
    }

    private void housekeeping(RowSource source, RejectFile rejects, boolean saveNow) throws IOException {
        long now = System.nanoTime();
        IngestCheckpoint reached = ledger.checkpoint();
        long fresh = reached.batches() - savedBatches;
        if (fresh > 0) {
            heardNs = now;
        }
        if (fresh * lanes.count() >= CHECKPOINT_WRITES
                || (fresh > 0 && saveNow)
                || (fresh > 0 && now - savedNs >= settings.checkpointEvery().toNanos())) {
            rejects.flush();
            reached.save(settings.checkpoint());
            acknowledge(reached);
            savedBatches = reached.batches();
            savedNs = now;
        }
        progress.update(now, source.fraction(), ledger.committedPoints() - from.points(), rejects.count());
    }

    private void awaitAll(RowSource source, RejectFile rejects) throws IOException {
        takePlaces(mostInFlight, source, rejects);
        places.release(mostInFlight);
        GrapeException failure = ledger.failure();
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Waits for in-flight writes so that their outcomes are known, saves a checkpoint, and returns an error that
     * explains how to resume.
     */
    private GrapeException stop(GrapeException why, RowSource source, RejectFile rejects) throws IOException {
        if (why.code() != ErrorCode.TIMED_OUT) {
            try {
                takePlaces(mostInFlight, source, rejects);
            } catch (GrapeException alsoLate) {
                why.addSuppressed(alsoLate);
            }
        }
        rejects.flush();
        IngestCheckpoint last = ledger.lastCheckpoint(UUID.randomUUID().getMostSignificantBits());
        last.save(settings.checkpoint());
        return new GrapeException(
                why.code(),
                why.getMessage() + "\nProgress is saved through the first " + last.rows() + " rows; run the same command again to resume.",
                why);
    }

    private IngestResult result(long rows, RejectFile rejects, @Nullable SearchProbe measuring) {
        IngestCheckpoint reached = ledger.checkpoint();
        return new IngestResult(
                rows,
                reached.points(),
                rejects.count(),
                reached.batches(),
                ledger.duplicates(),
                from.rows(),
                reached.points() - from.points(),
                System.nanoTime() - startNs,
                measuring == null ? 0 : measuring.lastP99Ns());
    }
}
