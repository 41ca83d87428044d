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
 * One run of taking a file in: reads, checks, batches, sends, and keeps the checkpoint.
 *
 * <p>Why nothing is twice and nothing missing: a batch is a function of the plan, of the lanes and of the row with which the identity
 * began, and the number of a batch and the lane of a part give its sequence under the client's identity. The cluster remembers the outcome
 * of a sequence until it is told that the client has heard it, and it is told that only of batches that a checkpoint on disk covers. So a
 * run after a kill sends again what is behind the checkpoint, and whatever of it was committed is answered as a repetition. When the shards
 * have other owners than the lanes say, the run ends with NOT_OWNER once everything on its way has its outcome, and a later run goes on
 * under a new identity with what is not committed. One thread; the client must be used for nothing else that writes, and its requests must
 * not time out before {@link IngestSettings#patience}.
 */
final class FileIngest {
    /** Writes that may be ahead of the state file: no more than the cluster remembers for a client. */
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
     * @param client     of the checkpoint's identity and next sequence
     * @param collection where to
     * @param from       where to begin, by these lanes
     * @param lanes      how a batch is divided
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

    /** Returns how many writes may be without an answer: those of one batch at least. */
    static int mostInFlight(IngestSettings settings, IngestLanes lanes) {
        return Math.max(settings.inFlight(), lanes.count());
    }

    /**
     * Runs to the end of the file.
     *
     * @throws IOException    if a file fails
     * @throws GrapeException what the file or a batch was refused with; the checkpoint says where a later run goes on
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

    /** Returns why the row cannot be sent, or null; what the cluster would refuse would take its whole batch along. */
    private @Nullable String check(InputRow row) {
        if (row.isUsable() && row.dimension() != collection.dimension()) {
            row.reject(
                    ErrorCode.DIMENSION_MISMATCH,
                    row.dimension() + " components; the collection has " + collection.dimension());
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
                            "a component is NaN or infinite, or the vector is too long for float32");
                case ZERO_VECTOR -> row.reject(ErrorCode.ZERO_VECTOR, "a zero vector has no direction under cosine");
            }
        }
        byte[] payload = row.payload();
        int length = payload == null ? 0 : payload.length;
        if (row.isUsable()
                && (length > plan.maxPayload() || !LaneBatches.fits(1, collection.dimension(), length, plan))) {
            row.reject(
                    ErrorCode.PAYLOAD_TOO_LARGE,
                    "a payload of " + length + " bytes; " + plan.maxPayload() + " are taken");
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
            // Nothing was sent: for one thing, when the lane's points belong to several groups by now.
            settle(number, lane, count, null, refused);
        }
    }

    private void settle(long number, int lane, int points, @Nullable WriteResult result, @Nullable Throwable error) {
        if (result != null) {
            ledger.committed(number, lane, points, result.duplicate());
        } else {
            GrapeException why = error instanceof GrapeException refused
                    ? refused
                    : new GrapeException(ErrorCode.INTERNAL, "a batch failed: " + error);
            ledger.failed(number, lane, why, mayBeCommitted(why.code()));
        }
        places.release();
    }

    /**
     * Returns whether a write that ended so may have been committed. A lost media driver ends also those that were sent; and what a node
     * refuses by itself, before the log could remember it, it also refuses of a second copy, whose first one may be committed.
     */
    static boolean mayBeCommitted(ErrorCode code) {
        return switch (code) {
            case TIMED_OUT, CLIENT_CLOSED, LEADERSHIP_LOST, SESSION_EXPIRED, INTERNAL, IO_FAILURE -> true;
            case MEMORY_LIMIT, STORAGE_FULL, FORBIDDEN -> true;
            default -> false;
        };
    }

    /** Waits until the next batch's sequences are among those whose outcomes the cluster remembers. */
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
                    ErrorCode.TIMED_OUT, "No answer for " + settings.patience().toSeconds() + " s.");
        }
    }

    /** Waits for answers, and meanwhile shows the progress and keeps the checkpoint. */
    private void takePlaces(int count, RowSource source, RejectFile rejects) throws IOException {
        try {
            while (!places.tryAcquire(count, LOOK_MS, TimeUnit.MILLISECONDS)) {
                housekeeping(source, rejects, false);
                checkPatience();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(ErrorCode.TIMED_OUT, "Interrupted while waiting for answers.", interrupted);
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

    /** Waits for what is on its way, so that a later run has nothing to guess, and says how to go on. */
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
                why.getMessage() + " The first " + last.rows() + " rows are in; run the same command again to go on.",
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
