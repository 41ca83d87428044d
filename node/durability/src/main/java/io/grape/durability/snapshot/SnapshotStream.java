package io.grape.durability.snapshot;

import io.grape.common.FaultException;
import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ImageReader;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a checkpoint as a snapshot stream directly from the files of the live stores.
 *
 * <p>Confined to the pipeline thread, except for {@link #load}, which does the file I/O.
 */
final class SnapshotStream {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStream.class);
    private static final int NONE = -1;

    private final Checkpoint checkpoint;
    private final SnapshotLayout layout;
    private final CheckpointDirectory directory;
    private final SnapshotBlockCache blockCache;
    private final SnapshotWorker worker;
    private final ByteBuffer trailer =
            ByteBuffer.allocate(SnapshotLayout.TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final byte[] manifest;
    private volatile boolean closed;
    private volatile boolean indexUnreadable;
    private volatile boolean damaged;
    private @Nullable ImageReader currentFile;
    private int currentSection = NONE;
    private int currentFileIndex = NONE;

    SnapshotStream(
            Checkpoint checkpoint,
            IndexFiles indexFiles,
            CheckpointDirectory directory,
            SnapshotBlockCache blockCache,
            SnapshotWorker worker) {
        this.checkpoint = checkpoint;
        this.directory = directory;
        this.blockCache = blockCache;
        this.worker = worker;
        this.layout = new SnapshotLayout(checkpoint.manifest(), checkpoint.manifestBytes(), indexFiles);
        this.manifest = ByteBuffer.allocate(layout.manifestBytes())
                .put(checkpoint.manifest().encode())
                .put(indexFiles.encode())
                .array();
        trailer.putLong(SnapshotLayout.TRAILER_MAGIC).putLong(checkpoint.index());
    }

    /** Returns the worker that loads this stream's blocks. */
    SnapshotWorker worker() {
        return worker;
    }

    long totalBytes() {
        return layout.totalBytes();
    }

    int blockCount() {
        return layout.blockCount();
    }

    /** Returns whether an offset is in the trailer. */
    boolean isTrailer(long offset) {
        return offset >= layout.trailerOffset();
    }

    /** Returns whether {@link #read} has data at an offset, and starts loading it if not. */
    boolean isAvailable(long offset) {
        return offset < layout.manifestBytes()
                || isTrailer(offset)
                || blockCache.isAvailable(this, layout.blockAt(offset));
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
        if (isTrailer(offset)) {
            int position = (int) (offset - layout.trailerOffset());
            int length = Math.min(maxLength, SnapshotLayout.TRAILER_BYTES - position);
            target.putBytes(targetOffset, trailer.array(), position, length);
            return length;
        }
        int block = layout.blockAt(offset);
        int position = (int) (offset - layout.start(block));
        int length = Math.min(maxLength, layout.length(block) - position);
        return blockCache.copy(this, block, position, target, targetOffset, length);
    }

    /**
     * Reads and verifies a block on the worker thread.
     *
     * @return false if the stream was closed, is {@linkplain #isDamaged damaged}, or an index file is unreadable
     * @throws FaultException with {@code DATA_CORRUPT}; the corruption is also recorded for the next startup
     */
    boolean load(int block, BlockChecksums reader) {
        try {
            if (closed) {
                return false;
            }
            IndexFiles.Entry indexFile = layout.indexFile(block);
            if (indexFile != null) {
                return loadIndex(indexFile, block, reader);
            }
            return read(block, reader);
        } catch (FaultException corruption) {
            return onCorruption(block, corruption);
        } catch (VectorsException ex) {
            if (closed) {
                // The files of a closed stream may have been deleted.
                return false;
            }
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
            FaultException corruption = FaultException.corrupt(String.valueOf(ex.getMessage()), ex);
            return onCorruption(block, corruption);
        }
    }

    /** Returns false, as the result of {@link #load}, if the block belongs to a store that the replica can do without. */
    private boolean onCorruption(int block, FaultException corruption) {
        int storeId = checkpoint.manifest().stores().get(layout.section(block)).collectionId();
        if (directory.damage().drops().tolerate(storeId, corruption)) {
            damaged = true;
            return false;
        }
        directory.markCorrupt(corruption);
        throw corruption;
    }

    private boolean read(int block, BlockChecksums reader) {
        StoreSection section = checkpoint.manifest().stores().get(layout.section(block));
        StoreImage image = section.image(directory.collections());
        int file = layout.file(block);
        ImageReader source = currentFile;
        if (source == null || currentSection != layout.section(block) || currentFileIndex != file) {
            closeFile();
            source = image.open(file);
            currentFile = source;
            currentSection = layout.section(block);
            currentFileIndex = file;
        }
        int actual = reader.read(source, image.fileBytes(file), layout.indexInFile(block));
        if (actual != layout.checksum(block)) {
            if (directory.damage().toleratesBlock(section, directory.collections(), file, layout.indexInFile(block))) {
                damaged = true;
                return false;
            }
            throw CheckpointManifest.corruptionError(
                    image.directory().resolve(image.fileName(file)),
                    (long) layout.indexInFile(block) * StoreSection.BLOCK_BYTES,
                    "CRC32C 0x" + Integer.toHexString(layout.checksum(block)),
                    "0x" + Integer.toHexString(actual));
        }
        reader.bytes().clear();
        return true;
    }

    /** A damaged copy of an index says nothing about the replica, so it is not reported as corruption. */
    private boolean loadIndex(IndexFiles.Entry file, int block, BlockChecksums reader) {
        String store = checkpoint.manifest().stores().get(file.section()).directoryName();
        Path path = directory.exportedIndexes().resolve(store).resolve(file.name());
        try {
            if (reader.read(path, file.bytes(), layout.indexInFile(block)) != layout.checksum(block)) {
                throw new IOException("checksum mismatch in block " + layout.indexInFile(block));
            }
            reader.bytes().clear();
            return true;
        } catch (IOException | VectorsException ex) {
            LOG.warn("Snapshot continues without indexes: file={} error=\"{}\"", path, ex.toString());
            indexUnreadable = true;
            return false;
        }
    }

    /** Returns whether the stream cannot be completed, and must be replaced by one without indexes. */
    boolean isIndexUnreadable() {
        return indexUnreadable;
    }

    /** Returns whether the stream cannot be completed, because a block has damage that the replica tolerates. */
    boolean isDamaged() {
        return damaged;
    }

    private void closeFile() {
        if (currentFile != null) {
            currentFile.close();
            currentFile = null;
        }
    }

    /** Stops reading. The worker closes the open file asynchronously. */
    void close() {
        closed = true;
        worker.execute(this::closeFile);
    }
}
