package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.core.SnapshotStore;
import io.grape.store.state.CollectionStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

    /** Interval between responses to the leader while background work is pending. */
    private static final long SIGN_OF_LIFE_NS = 50_000_000;

    /** Time without a message from the leader after which the transfer is abandoned. */
    private static final long ABANDONED_NS = TimeUnit.SECONDS.toNanos(10);

    /** Backoff after a failure, such as a full disk. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int HOLD_ATTEMPTS = 30_000;

    private enum Phase {
        NONE,
        MANIFEST,
        FILLING,
        BLOCKS,
        PREPARING,
        READY,
        PUBLISHING,
        PUBLISHED,
        SEALED
    }

    private final CheckpointDirectory directory;
    private final CheckpointRecovery recovery;
    private final Checkpointer checkpointer;
    private final SnapshotWorker worker;
    private final CheckpointStep.Listener steps;
    private final NanoClock clock;

    private Phase phase = Phase.NONE;
    private long index;
    private long term;
    private long totalLength;
    private byte[] head = new byte[0];
    private int headLength;
    private @Nullable IncomingSnapshot incoming;
    private volatile @Nullable PreparedState prepared;
    private volatile boolean backgroundDone;
    private volatile @Nullable String failure;
    private long lastAskedNs;
    private long lastSignNs;
    private long retryAtNs;

    SnapshotReceiver(
            CheckpointDirectory directory,
            CheckpointRecovery recovery,
            Checkpointer checkpointer,
            SnapshotWorker worker,
            CheckpointStep.Listener steps,
            NanoClock clock) {
        this.directory = directory;
        this.recovery = recovery;
        this.checkpointer = checkpointer;
        this.worker = worker;
        this.steps = steps;
        this.clock = clock;
        this.retryAtNs = clock.nanoTime();
    }

    /** Implements {@link SnapshotStore#begin}. */
    long begin(long newIndex, long newTerm, long newTotalLength) {
        long nowNs = clock.nanoTime();
        lastAskedNs = nowNs;
        advance(nowNs);
        boolean same = index == newIndex && term == newTerm && totalLength == newTotalLength;
        if (phase == Phase.NONE || !same) {
            if (isBusy() || nowNs - retryAtNs < 0) {
                return SnapshotStore.NOT_NOW;
            }
            start(newIndex, newTerm, newTotalLength);
        }
        return switch (phase) {
            case MANIFEST -> headLength;
            case BLOCKS -> requireIncoming().takesMore() ? requireIncoming().next() : signOfLife(nowNs);
            case READY, PUBLISHED -> requireIncoming().next();
            case FILLING, PREPARING, PUBLISHING -> signOfLife(nowNs);
            default -> SnapshotStore.NOT_NOW;
        };
    }

    private boolean isBusy() {
        return isInBackground() && !backgroundDone;
    }

    private boolean isInBackground() {
        return phase == Phase.FILLING || phase == Phase.PREPARING || phase == Phase.PUBLISHING;
    }

    private long signOfLife(long nowNs) {
        if (nowNs - lastSignNs < SIGN_OF_LIFE_NS) {
            return SnapshotStore.NOT_NOW;
        }
        lastSignNs = nowNs;
        // Request the previous byte again. The duplicate is ignored on arrival.
        return phase == Phase.FILLING ? headLength - 1 : requireIncoming().next() - 1;
    }

    private void start(long newIndex, long newTerm, long newTotalLength) {
        abandon("superseded by another snapshot");
        index = newIndex;
        term = newTerm;
        totalLength = newTotalLength;
        head = new byte[CheckpointManifest.HEADER_BYTES];
        headLength = 0;
        phase = Phase.MANIFEST;
        LOG.info("Receiving snapshot: index={} term={} bytes={}", index, term, totalLength);
    }

    /** Implements {@link SnapshotStore#write}. */
    boolean write(long offset, DirectBuffer chunk, int chunkOffset, int length) {
        boolean held = true;
        try {
            switch (phase) {
                case MANIFEST -> writeHead(chunk, chunkOffset, length);
                case BLOCKS -> requireIncoming().write(offset, chunk, chunkOffset, length);
                case READY -> held = !publish(length);
                case PUBLISHED -> phase = length == SnapshotLayout.SEAL_BYTES ? Phase.SEALED : Phase.PUBLISHED;
                default -> {
                    // Ignore data resent in response to a keep-alive.
                }
            }
        } catch (IOException | FaultException ex) {
            fail(ex.toString());
        }
        IncomingSnapshot now = incoming;
        checkpointer.counters().incoming(now == null ? headLength : now.next(), totalLength);
        return held;
    }

    /**
     * Starts publishing the manifest when the trailer first arrives. The trailer is accepted when the leader resends
     * it.
     */
    private boolean publish(int length) {
        PreparedState state = prepared;
        if (length != SnapshotLayout.SEAL_BYTES || state == null) {
            return false;
        }
        inBackground(Phase.PUBLISHING, () -> directory.publish(state.manifest()));
        return true;
    }

    private void writeHead(DirectBuffer chunk, int chunkOffset, int length) throws IOException {
        if (headLength + length > head.length) {
            head = Arrays.copyOf(head, Math.max(headLength + length, 2 * head.length));
        }
        chunk.getBytes(chunkOffset, head, headLength, length);
        headLength += length;
        if (headLength < CheckpointManifest.HEADER_BYTES) {
            return;
        }
        int claimed = CheckpointManifest.claimedLength(ByteBuffer.wrap(head));
        if (claimed == 0 || SnapshotLayout.padded(claimed) > totalLength) {
            throw new IOException("snapshot " + index + " does not start with a valid checkpoint manifest");
        }
        if (headLength < SnapshotLayout.padded(claimed)) {
            return;
        }
        byte[] encoded = Arrays.copyOf(head, claimed);
        CheckpointManifest sent = CheckpointManifest.decode(encoded, Path.of("the snapshot sent by the leader"));
        if (sent.index() != index || sent.term() != term) {
            throw new IOException("snapshot with index " + index + " and term " + term + " contains a checkpoint with index " + sent.index() + " and term " + sent.term());
        }
        IncomingSnapshot next = new IncomingSnapshot(sent, claimed, directory, worker, steps);
        if (next.totalBytes() != totalLength) {
            throw new IOException(
                    "snapshot " + index + " has " + totalLength + " bytes, but its manifest describes " + next.totalBytes());
        }
        incoming = next;
        steps.reached(CheckpointStep.INCOMING_MANIFEST);
        inBackground(Phase.FILLING, () -> {
            Checkpoint local = checkpointer.newest();
            checkpointer.counters().countSkipped(next.fill(local == null ? null : local.manifest()));
        });
    }

    private void prepare(IncomingSnapshot now) {
        inBackground(Phase.PREPARING, () -> {
            force(now);
            directory.stage(now.manifest());
            steps.reached(CheckpointStep.INCOMING_FORCED);
            Map<Integer, CollectionStore> stores = recovery.open(now.manifest());
            ApplyHold hold = checkpointer.hold();
            hold.request();
            for (int i = 0; i < HOLD_ATTEMPTS && !hold.isHeld() && !checkpointer.isClosing(); i++) {
                LockSupport.parkNanos(1_000_000);
            }
            if (!hold.isHeld()) {
                hold.release();
                stores.values().forEach(CollectionStore::close);
                throw new IOException("the apply thread did not pause for snapshot installation");
            }
            prepared = new PreparedState(now.manifest(), stores);
        });
    }

    /** A sync failure is fatal, because a retry would treat data that may be lost as durable. */
    private static void force(IncomingSnapshot now) {
        try {
            now.force();
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot sync the incoming snapshot", ex);
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private void inBackground(Phase next, Work work) {
        phase = next;
        backgroundDone = false;
        failure = null;
        checkpointer.run(() -> {
            try {
                work.run();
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
            collect();
            return;
        }
        if (!backgroundDone || !isInBackground()) {
            return;
        }
        backgroundDone = false;
        String failed = failure;
        if (failed != null) {
            fail(failed);
            return;
        }
        if (phase == Phase.PREPARING) {
            phase = Phase.READY;
        } else if (phase == Phase.PUBLISHING) {
            phase = Phase.PUBLISHED;
        } else {
            phase = Phase.BLOCKS;
            lastSignNs = nowNs;
            collect();
        }
    }

    private void collect() {
        IncomingSnapshot now = requireIncoming();
        try {
            now.collect(checkpointer.counters());
        } catch (IOException ex) {
            fail(ex.toString());
            return;
        }
        if (now.isComplete()) {
            prepare(now);
        }
    }

    /** Implements {@link SnapshotStore#install}, and returns the installed checkpoint. */
    Checkpoint install(long installedIndex, long installedTerm) {
        PreparedState state = prepared;
        if (phase != Phase.SEALED || state == null || installedIndex != index || installedTerm != term) {
            throw new IllegalStateException(
                    "snapshot " + installedIndex + " is not ready to install: phase=" + phase + ", receivingIndex=" + index);
        }
        Checkpoint checkpoint = Checkpoint.of(state.manifest());
        checkpointer.installed(checkpoint);
        steps.reached(CheckpointStep.INSTALLED);
        prepared = null;
        checkpointer.hold().release(state);
        LOG.info("Snapshot installed: index={} term={}", index, term);
        reset();
        return checkpoint;
    }

    /** Processes finished background work, and abandons a transfer that has timed out. */
    void poll(long nowNs) {
        advance(nowNs);
        if (phase != Phase.NONE && !isBusy() && nowNs - lastAskedNs > ABANDONED_NS) {
            abandon("timed out waiting for the leader");
        }
    }

    private void fail(String why) {
        LOG.error("Snapshot transfer failed: index={} reason=\"{}\"", index, why);
        checkpointer.counters().countFailed();
        retryAtNs = clock.nanoTime() + RETRY_NS;
        giveUp();
    }

    private void abandon(String why) {
        if (phase != Phase.NONE) {
            LOG.info("Snapshot transfer abandoned: index={} reason=\"{}\"", index, why);
            giveUp();
        }
    }

    private void giveUp() {
        PreparedState state = prepared;
        if (state != null) {
            prepared = null;
            checkpointer.hold().release();
            state.close();
        }
        reset();
    }

    private void reset() {
        incoming = null;
        phase = Phase.NONE;
        index = 0;
        headLength = 0;
        head = new byte[0];
        checkpointer.counters().incoming(0, 0);
    }

    /** Discards any snapshot that is prepared but not installed. The apply thread must have stopped. */
    void close() {
        giveUp();
    }

    private IncomingSnapshot requireIncoming() {
        IncomingSnapshot now = incoming;
        if (now == null) {
            throw new IllegalStateException("no incoming snapshot in phase " + phase);
        }
        return now;
    }
}
