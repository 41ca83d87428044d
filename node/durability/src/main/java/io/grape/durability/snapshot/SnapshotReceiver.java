package io.grape.durability.snapshot;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.Checkpointer;
import io.grape.durability.recovery.CheckpointRecovery;
import io.grape.raft.core.SnapshotStore;
import io.grape.store.storage.CollectionStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a snapshot from the leader: the manifest, the blocks that are missing locally, and finally the trailer.
 * Received blocks stay on disk and are reused after an interruption or restart, or by a newer snapshot.
 *
 * <p>Finding local blocks, syncing and opening stores run on the checkpointer's thread. Blocks are verified and
 * written on the worker thread. While that work is pending, the receiver responds only with periodic keep-alives that
 * request an offset already sent.
 *
 * <p>The trailer is accepted only when the apply thread is paused and the snapshot is durable, so {@link #install}
 * needs no I/O. Confined to the pipeline thread.
 */
public final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

    /** Interval between responses to the leader while background work is pending. */
    private static final long KEEP_ALIVE_INTERVAL_NS = 50_000_000;

    /** Time without a message from the leader after which the transfer is abandoned. */
    private static final long IDLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    /** Backoff after a failure, such as a full disk. */
    private static final long RETRY_DELAY_NS = TimeUnit.SECONDS.toNanos(2);

    /** Enough for 16 TiB of indexes. */
    private static final int MAX_INDEX_LIST_BYTES = 64 << 20;

    private enum Phase {
        NONE,
        MANIFEST,
        PREFILLING,
        BLOCKS,
        PREPARING,
        READY,
        PUBLISHING,
        PUBLISHED,
        COMPLETE
    }

    private final CheckpointDirectory directory;
    private final CheckpointRecovery recovery;
    private final Checkpointer checkpointer;
    private final ApplyBarrier barrier = new ApplyBarrier();
    private final SnapshotWorker worker;
    private final NanoClock clock;

    private Phase phase = Phase.NONE;
    private long index;
    private long term;
    private long totalLength;
    private byte[] manifestBuffer = new byte[0];
    private int manifestLength;
    private @Nullable IncomingSnapshot incoming;
    private volatile @Nullable PreparedState prepared;
    private volatile boolean backgroundDone;
    private volatile @Nullable String failure;
    private long lastRequestNs;
    private long lastKeepAliveNs;
    private long retryAtNs;

    /** Creates the receiver of one replica. */
    public SnapshotReceiver(
            CheckpointDirectory directory,
            CheckpointRecovery recovery,
            Checkpointer checkpointer,
            SnapshotWorker worker,
            NanoClock clock) {
        this.directory = directory;
        this.recovery = recovery;
        this.checkpointer = checkpointer;
        this.worker = worker;
        this.clock = clock;
        this.retryAtNs = clock.nanoTime();
    }

    /** Implements {@link SnapshotStore#startReceive}. */
    long begin(long newIndex, long newTerm, long newTotalLength) {
        long nowNs = clock.nanoTime();
        lastRequestNs = nowNs;
        advance(nowNs);
        boolean isSameSnapshot = index == newIndex && term == newTerm && totalLength == newTotalLength;
        if (phase == Phase.NONE || !isSameSnapshot) {
            if (isBusy() || nowNs - retryAtNs < 0) {
                return SnapshotStore.RETRY_LATER;
            }
            start(newIndex, newTerm, newTotalLength);
        }
        return switch (phase) {
            case MANIFEST -> manifestLength;
            case BLOCKS -> requireIncoming().canAccept() ? requireIncoming().nextOffset() : keepAliveOffset(nowNs);
            case READY, PUBLISHED -> requireIncoming().nextOffset();
            case PREFILLING, PREPARING, PUBLISHING -> keepAliveOffset(nowNs);
            default -> SnapshotStore.RETRY_LATER;
        };
    }

    private boolean isBusy() {
        return isInBackground() && !backgroundDone;
    }

    private boolean isInBackground() {
        return phase == Phase.PREFILLING || phase == Phase.PREPARING || phase == Phase.PUBLISHING;
    }

    private long keepAliveOffset(long nowNs) {
        if (nowNs - lastKeepAliveNs < KEEP_ALIVE_INTERVAL_NS) {
            return SnapshotStore.RETRY_LATER;
        }
        lastKeepAliveNs = nowNs;
        // Request the previous byte again. The duplicate is ignored on arrival.
        return phase == Phase.PREFILLING
                ? manifestLength - 1
                : requireIncoming().nextOffset() - 1;
    }

    private void start(long newIndex, long newTerm, long newTotalLength) {
        abandon("superseded by another snapshot");
        index = newIndex;
        term = newTerm;
        totalLength = newTotalLength;
        manifestBuffer = new byte[CheckpointManifest.HEADER_BYTES];
        manifestLength = 0;
        phase = Phase.MANIFEST;
        LOG.info("Receiving snapshot: index={} term={} bytes={}", index, term, totalLength);
    }

    /** Implements {@link SnapshotStore#write}. */
    boolean write(long offset, DirectBuffer chunk, int chunkOffset, int length) {
        boolean accepted = true;
        try {
            switch (phase) {
                case MANIFEST -> appendManifest(chunk, chunkOffset, length);
                case BLOCKS -> requireIncoming().write(offset, chunk, chunkOffset, length);
                case READY -> accepted = !publish(length);
                case PUBLISHED -> phase = length == SnapshotLayout.TRAILER_BYTES ? Phase.COMPLETE : Phase.PUBLISHED;
                default -> {
                    // Ignore data resent in response to a keep-alive.
                }
            }
        } catch (IOException | FaultException ex) {
            fail(ex.toString());
        }
        IncomingSnapshot snapshot = incoming;
        publishProgress(snapshot == null ? manifestLength : snapshot.nextOffset(), totalLength);
        return accepted;
    }

    /**
     * Starts publishing the manifest when the trailer first arrives. The trailer is accepted when the leader resends
     * it.
     */
    private boolean publish(int length) {
        PreparedState state = prepared;
        if (length != SnapshotLayout.TRAILER_BYTES || state == null) {
            return false;
        }
        runInBackground(Phase.PUBLISHING, () -> directory.publish(state.manifest()));
        return true;
    }

    private void appendManifest(DirectBuffer chunk, int chunkOffset, int length) throws IOException {
        if (manifestLength + length > manifestBuffer.length) {
            manifestBuffer =
                    Arrays.copyOf(manifestBuffer, Math.max(manifestLength + length, 2 * manifestBuffer.length));
        }
        chunk.getBytes(chunkOffset, manifestBuffer, manifestLength, length);
        manifestLength += length;
        if (manifestLength < CheckpointManifest.HEADER_BYTES) {
            return;
        }
        int declaredLength = CheckpointManifest.declaredLength(ByteBuffer.wrap(manifestBuffer));
        if (declaredLength == 0 || SnapshotLayout.padded(declaredLength) > totalLength) {
            throw new IOException("snapshot " + index + " does not start with a valid checkpoint manifest");
        }
        if (manifestLength < declaredLength + Integer.BYTES) {
            return;
        }
        int listLength =
                ByteBuffer.wrap(manifestBuffer).order(ByteOrder.LITTLE_ENDIAN).getInt(declaredLength);
        if (listLength < 0
                || listLength
                        > Math.min(MAX_INDEX_LIST_BYTES, totalLength - declaredLength - SnapshotLayout.TRAILER_BYTES)) {
            throw new IOException("snapshot " + index + " declares a list of index files of " + listLength + " bytes");
        }
        if (manifestLength < SnapshotLayout.padded(declaredLength + listLength)) {
            return;
        }
        byte[] encoded = Arrays.copyOf(manifestBuffer, declaredLength);
        CheckpointManifest manifest = CheckpointManifest.decode(encoded, Path.of("the snapshot sent by the leader"));
        if (manifest.index() != index || manifest.term() != term) {
            throw new IOException("snapshot with index " + index + " and term " + term
                    + " contains a checkpoint with index " + manifest.index() + " and term " + manifest.term());
        }
        IndexFiles indexFiles = IndexFiles.decode(
                Arrays.copyOfRange(manifestBuffer, declaredLength, declaredLength + listLength),
                manifest.stores().size());
        IncomingSnapshot snapshot = new IncomingSnapshot(manifest, declaredLength, indexFiles, directory, worker);
        if (snapshot.totalBytes() != totalLength) {
            throw new IOException("snapshot " + index + " has " + totalLength + " bytes, but its manifest describes "
                    + snapshot.totalBytes());
        }
        incoming = snapshot;
        directory.reached(CheckpointStep.INCOMING_MANIFEST);
        runInBackground(Phase.PREFILLING, () -> {
            directory.withdrawAfter(checkpointer.newestIndex());
            Checkpoint local = checkpointer.newest();
            checkpointer
                    .counters()
                    .add(CheckpointCounter.SKIPPED_BYTES, snapshot.prefill(local == null ? null : local.manifest()));
        });
    }

    private void prepare(IncomingSnapshot snapshot) {
        runInBackground(Phase.PREPARING, () -> {
            sync(snapshot);
            directory.stage(snapshot.manifest());
            directory.reached(CheckpointStep.INCOMING_SYNCED);
            Map<Integer, CollectionStore> stores = recovery.openStores(snapshot.manifest());
            barrier.requestPause();
            if (!barrier.awaitPause(checkpointer::isClosing)) {
                barrier.resume();
                stores.values().forEach(CollectionStore::close);
                throw new IOException("the apply thread did not pause for snapshot installation");
            }
            prepared = new PreparedState(snapshot.manifest(), stores);
        });
    }

    /** A sync failure is fatal, because a retry would treat data that may be lost as durable. */
    private static void sync(IncomingSnapshot snapshot) {
        try {
            snapshot.sync();
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot sync the incoming snapshot", ex);
        }
    }

    private interface IoTask {
        void run() throws IOException;
    }

    private void runInBackground(Phase nextPhase, IoTask task) {
        phase = nextPhase;
        backgroundDone = false;
        failure = null;
        checkpointer.execute(() -> {
            try {
                task.run();
            } catch (IOException ex) {
                failure = ex.toString();
            } catch (FaultException ex) {
                if (ex.code() == ErrorCode.IO_FAILURE) {
                    throw ex;
                }
                failure = ex.getMessage();
            }
            // Skipped after a fatal error, so that the snapshot never becomes ready.
            backgroundDone = true;
        });
    }

    private void advance(long nowNs) {
        if (phase == Phase.BLOCKS) {
            pollBlocks();
            return;
        }
        if (!backgroundDone || !isInBackground()) {
            return;
        }
        backgroundDone = false;
        String error = failure;
        if (error != null) {
            fail(error);
            return;
        }
        if (phase == Phase.PREPARING) {
            phase = Phase.READY;
        } else if (phase == Phase.PUBLISHING) {
            phase = Phase.PUBLISHED;
        } else {
            phase = Phase.BLOCKS;
            lastKeepAliveNs = nowNs;
            pollBlocks();
        }
    }

    private void pollBlocks() {
        IncomingSnapshot snapshot = requireIncoming();
        try {
            snapshot.pollCompletions(checkpointer.counters());
        } catch (IOException ex) {
            fail(ex.toString());
            return;
        }
        if (snapshot.isComplete()) {
            prepare(snapshot);
        }
    }

    /** Implements {@link SnapshotStore#install}, and returns the installed checkpoint. */
    Checkpoint install(long installedIndex, long installedTerm) {
        PreparedState state = prepared;
        if (phase != Phase.COMPLETE || state == null || installedIndex != index || installedTerm != term) {
            throw new IllegalStateException("snapshot " + installedIndex + " is not ready to install: phase=" + phase
                    + ", receivingIndex=" + index);
        }
        Checkpoint checkpoint = Checkpoint.of(state.manifest());
        checkpointer.onSnapshotInstalled(checkpoint);
        directory.reached(CheckpointStep.INSTALLED);
        prepared = null;
        barrier.resume(state);
        LOG.info("Snapshot installed: index={} term={}", index, term);
        reset();
        return checkpoint;
    }

    /** Processes finished background work, and abandons a transfer that has timed out. */
    void poll(long nowNs) {
        advance(nowNs);
        if (phase != Phase.NONE && !isBusy() && nowNs - lastRequestNs > IDLE_TIMEOUT_NS) {
            abandon("timed out waiting for the leader");
        }
    }

    private void fail(String reason) {
        LOG.error("Snapshot transfer failed: index={} reason=\"{}\"", index, reason);
        checkpointer.counters().increment(CheckpointCounter.FAILED);
        retryAtNs = clock.nanoTime() + RETRY_DELAY_NS;
        discard();
    }

    private void abandon(String reason) {
        if (phase != Phase.NONE) {
            LOG.info("Snapshot transfer abandoned: index={} reason=\"{}\"", index, reason);
            discard();
        }
    }

    private void discard() {
        PreparedState state = prepared;
        if (state != null) {
            prepared = null;
            barrier.resume();
            state.close();
        }
        reset();
    }

    private void reset() {
        incoming = null;
        phase = Phase.NONE;
        index = 0;
        manifestLength = 0;
        manifestBuffer = new byte[0];
        publishProgress(0, 0);
    }

    private void publishProgress(long availableBytes, long totalBytes) {
        checkpointer.counters().set(CheckpointCounter.INCOMING_BYTES, availableBytes);
        checkpointer.counters().set(CheckpointCounter.INCOMING_TOTAL_BYTES, totalBytes);
    }

    /** Discards any snapshot that is prepared but not installed. The apply thread must have stopped. */
    public void close() {
        discard();
    }

    private IncomingSnapshot requireIncoming() {
        IncomingSnapshot snapshot = incoming;
        if (snapshot == null) {
            throw new IllegalStateException("no incoming snapshot in phase " + phase);
        }
        return snapshot;
    }

    /** Returns the barrier through which received snapshots reach the apply thread. Thread-safe. */
    public ApplyBarrier barrier() {
        return barrier;
    }
}
