package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreImage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a checkpoint as a snapshot stream directly from the files of the live stores.
 *
 * <p>Confined to the pipeline thread, except for {@link #load}, which does the file I/O.
 */
final class SnapshotStream {
    private static final int NONE = -1;

    private final Checkpoint checkpoint;
    private final SnapshotLayout layout;
    private final CheckpointDirectory directory;
    private final BlockBuffers buffers;
    private final SnapshotWorker worker;
    private final ByteBuffer seal =
            ByteBuffer.allocate(SnapshotLayout.SEAL_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final byte[] manifest;
    private volatile boolean closed;
    private StoreImage.@Nullable OpenFile open;
    private int openSection = NONE;
    private int openFile = NONE;

    SnapshotStream(Checkpoint checkpoint, CheckpointDirectory directory, BlockBuffers buffers, SnapshotWorker worker) {
        this.checkpoint = checkpoint;
        this.directory = directory;
        this.buffers = buffers;
        this.worker = worker;
        this.layout = new SnapshotLayout(checkpoint.manifest(), checkpoint.manifestBytes());
        this.manifest = Arrays.copyOf(checkpoint.manifest().encode(), layout.manifestBytes());
        seal.putLong(SnapshotLayout.SEAL_MAGIC).putLong(checkpoint.index());
    }

    /** Returns the worker that loads this stream's blocks. */
    SnapshotWorker worker() {
        return worker;
    }

    long totalBytes() {
        return layout.totalBytes();
    }

    int blocks() {
        return layout.blocks();
    }

    /** Returns whether an offset is in the trailer. */
    boolean isSeal(long offset) {
        return offset >= layout.sealStart();
    }

    /** Returns whether {@link #read} has data at an offset, and starts loading it if not. */
    boolean isAtHand(long offset) {
        return offset < layout.manifestBytes() || isSeal(offset) || buffers.isAtHand(this, layout.blockAt(offset));
    }

    /**
     * Copies bytes up to the end of the current manifest, block or trailer. Returns their number, or 0 if they are
     * not loaded yet.
     */
    int read(long offset, MutableDirectBuffer target, int targetOffset, int maxLength) {
        if (offset < layout.manifestBytes()) {
            int length = (int) Math.min(maxLength, layout.manifestBytes() - offset);
            target.putBytes(targetOffset, manifest, (int) offset, length);
            return length;
        }
        if (isSeal(offset)) {
            int at = (int) (offset - layout.sealStart());
            int length = Math.min(maxLength, SnapshotLayout.SEAL_BYTES - at);
            target.putBytes(targetOffset, seal.array(), at, length);
            return length;
        }
        int block = layout.blockAt(offset);
        int at = (int) (offset - layout.start(block));
        int length = Math.min(maxLength, layout.length(block) - at);
        return buffers.copy(this, block, at, target, targetOffset, length);
    }

    /**
     * Reads and verifies a block on the worker thread.
     *
     * @return false if the stream was closed
     * @throws FaultException with {@code DATA_CORRUPT}; the corruption is also recorded for the next startup
     */
    boolean load(int block, BlockChecksums into) {
        try {
            if (closed) {
                return false;
            }
            read(block, into);
            return true;
        } catch (FaultException damage) {
            directory.noteDamage(damage);
            throw damage;
        } catch (VectorsException ex) {
            if (closed) {
                // The files of a closed stream may have been deleted.
                return false;
            }
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
            FaultException damage = new FaultException(
                    FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, String.valueOf(ex.getMessage()), ex);
            directory.noteDamage(damage);
            throw damage;
        }
    }

    private void read(int block, BlockChecksums into) {
        StoreSection section = checkpoint.manifest().stores().get(layout.section(block));
        StoreImage image = section.image(directory.collections());
        int file = layout.file(block);
        StoreImage.OpenFile from = open;
        if (from == null || openSection != layout.section(block) || openFile != file) {
            closeFile();
            from = image.open(file);
            open = from;
            openSection = layout.section(block);
            openFile = file;
        }
        int actual = into.read(from, image.fileBytes(file), layout.index(block));
        if (actual != layout.checksum(block)) {
            throw CheckpointManifest.damaged(
                    image.directory().resolve(image.fileName(file)),
                    (long) layout.index(block) * StoreSection.BLOCK_BYTES,
                    "CRC32C 0x" + Integer.toHexString(layout.checksum(block)),
                    "0x" + Integer.toHexString(actual));
        }
        into.bytes().clear();
    }

    private void closeFile() {
        if (open != null) {
            open.close();
            open = null;
        }
    }

    /** Stops reading. The worker closes the open file asynchronously. */
    void close() {
        closed = true;
        worker.run(this::closeFile);
    }
}
