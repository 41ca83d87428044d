package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.platform.Checksums;
import io.grape.platform.Counters;
import io.grape.platform.file.Directories;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.ImageReader;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the files of an incoming snapshot. Tracks missing blocks, reuses matching local blocks and verifies
 * checksums.
 *
 * <p>Every block in use is written, even if all zeros, so that a mapped store never writes into a file hole on a full
 * disk.
 *
 * <p>{@link #prefill} and {@link #sync} run exclusively on the checkpointer's thread. Complete blocks are verified and
 * written on the worker thread. Everything else runs on the pipeline thread.
 */
final class IncomingSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshot.class);

    /** Allows blocks to be received while earlier ones are being written. */
    private static final int MAX_BUFFERS = 4;

    private final CheckpointManifest manifest;
    private final SnapshotLayout layout;
    private final IndexFiles indexFiles;
    private final CheckpointDirectory directory;
    private final SnapshotWorker worker;
    private final IncrementalSyncWriter writer;
    private final BitSet stored;
    /** Blocks that are stored or queued for writing. */
    private final BitSet accepted;
    /** Blocks that have failed checksum verification once. */
    private final BitSet rejected;

    private final BlockChecksums reader = new BlockChecksums();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(StoreSection.BLOCK_BYTES);
    private final List<IncomingBlock> buffers = new ArrayList<>();
    private @Nullable IncomingBlock receiving;

    /**
     * @param leaderManifest the manifest received from the leader
     * @param encodedBytes its encoded length
     * @param directory the group's local checkpoint directory
     */
    IncomingSnapshot(
            CheckpointManifest leaderManifest,
            int encodedBytes,
            IndexFiles indexFiles,
            CheckpointDirectory directory,
            SnapshotWorker worker) {
        this.layout = new SnapshotLayout(leaderManifest, encodedBytes, indexFiles);
        this.indexFiles = indexFiles;
        List<StoreSection> localSections = new ArrayList<>();
        leaderManifest.stores().forEach(store -> localSections.add(store.withInstalledAt(leaderManifest.index())));
        this.manifest = new CheckpointManifest(
                leaderManifest.groupId(),
                leaderManifest.index(),
                leaderManifest.term(),
                leaderManifest.membership(),
                leaderManifest.state(),
                List.copyOf(localSections));
        this.directory = directory;
        this.worker = worker;
        this.writer = new IncrementalSyncWriter(directory.files());
        this.stored = new BitSet(layout.blockCount());
        this.accepted = new BitSet(layout.blockCount());
        this.rejected = new BitSet(layout.blockCount());
    }

    /** Returns the manifest with local store directory names. */
    CheckpointManifest manifest() {
        return manifest;
    }

    long totalBytes() {
        return layout.totalBytes();
    }

    /** Returns the stream offset of the first missing byte, or of the trailer if no block is missing. */
    long nextOffset() {
        int missing = accepted.nextClearBit(0);
        if (missing >= layout.blockCount()) {
            return layout.trailerOffset();
        }
        IncomingBlock current = receiving;
        return layout.start(missing) + (current != null && current.block() == missing ? current.length() : 0);
    }

    /** Returns whether data is missing and a buffer is available for it. */
    boolean canAccept() {
        return accepted.cardinality() < layout.blockCount() && (receiving != null || findFreeBuffer() != null);
    }

    boolean isComplete() {
        return stored.cardinality() == layout.blockCount();
    }

    /**
     * Fills in the blocks that are all zeros, or are available from an earlier transfer or the latest local
     * checkpoint.
     *
     * @return the number of bytes that need not be transferred
     */
    long prefill(@Nullable CheckpointManifest local) throws IOException {
        // An abandoned snapshot with the same index may still have writes queued for these files.
        worker.awaitSubmitted();
        for (IndexFiles.Entry file : indexFiles.entries()) {
            // An earlier attempt may have left a longer file of the same name.
            if (Files.exists(path(file)) && Files.size(path(file)) > file.bytes()) {
                directory.files().delete(path(file));
            }
        }
        long reusedBytes = 0;
        for (int blockIndex = 0; blockIndex < layout.blockCount(); blockIndex++) {
            // Write zeros before checking for staged data, because a file hole would pass that check.
            if (mayBeHole(blockIndex)
                    || writeZeros(blockIndex)
                    || isStaged(blockIndex)
                    || copyFromOlderAttempt(blockIndex)
                    || copyFromLocal(blockIndex, local)) {
                stored.set(blockIndex);
                accepted.set(blockIndex);
                reusedBytes += layout.length(blockIndex);
            }
        }
        return reusedBytes;
    }

    private StoreSection section(int blockIndex) {
        return manifest.stores().get(layout.section(blockIndex));
    }

    private Path path(IndexFiles.Entry file) {
        return directory
                .collections()
                .resolve(manifest.stores().get(file.section()).directoryName())
                .resolve(file.name());
    }

    private Path path(int blockIndex) {
        IndexFiles.Entry indexFile = layout.indexFile(blockIndex);
        if (indexFile != null) {
            return path(indexFile);
        }
        StoreImage image = section(blockIndex).image(directory.collections());
        return image.directory().resolve(image.fileName(layout.file(blockIndex)));
    }

    private long fileOffset(int blockIndex) {
        return (long) layout.indexInFile(blockIndex) * StoreSection.BLOCK_BYTES;
    }

    /** Returns whether a block may be left unwritten. A file's last block may not, because it sets the file length. */
    private boolean mayBeHole(int blockIndex) {
        StoreImage image = section(blockIndex).image(directory.collections());
        return layout.indexFile(blockIndex) == null
                && fileOffset(blockIndex) + layout.length(blockIndex) < image.fileBytes(layout.file(blockIndex))
                && image.isUnused(layout.file(blockIndex), fileOffset(blockIndex), layout.length(blockIndex));
    }

    private boolean isStaged(int blockIndex) throws IOException {
        return readMatching(path(blockIndex), blockIndex);
    }

    private boolean copyFromOlderAttempt(int blockIndex) throws IOException {
        String prefix = section(blockIndex).collectionId() + "@";
        for (Path attempt : Directories.list(directory.collections(), name -> name.startsWith(prefix))) {
            Path file = attempt.resolve(path(blockIndex).getFileName());
            if (!file.equals(path(blockIndex)) && readMatching(file, blockIndex)) {
                writeBlock(blockIndex, scratch.clear().limit(layout.length(blockIndex)));
                return true;
            }
        }
        return false;
    }

    /** Reads a block from a file into {@link #scratch}, and returns whether its checksum matches. */
    private boolean readMatching(Path file, int blockIndex) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            scratch.clear().limit(layout.length(blockIndex));
            long position = fileOffset(blockIndex);
            while (scratch.hasRemaining()) {
                int count = channel.read(scratch, position + scratch.position());
                if (count < 0) {
                    return false;
                }
            }
            return Checksums.of(scratch.flip()) == layout.checksum(blockIndex);
        }
    }

    private boolean copyFromLocal(int blockIndex, @Nullable CheckpointManifest local) throws IOException {
        if (local == null || layout.indexFile(blockIndex) != null) {
            return false;
        }
        for (StoreSection localStore : local.stores()) {
            if (localStore.collectionId() != section(blockIndex).collectionId()) {
                continue;
            }
            int file = section(blockIndex)
                    .image(directory.collections())
                    .indexIn(localStore.image(directory.collections()), layout.file(blockIndex));
            if (file >= 0
                    && localStore.checksums()[file][layout.indexInFile(blockIndex)] == layout.checksum(blockIndex)
                    && readLocal(localStore, file, blockIndex)) {
                writeBlock(blockIndex, reader.bytes().clear().limit(layout.length(blockIndex)));
                return true;
            }
        }
        return false;
    }

    /** Reads a block of the local checkpoint. Missing or corrupt files are skipped; the verifier reports them. */
    private boolean readLocal(StoreSection localStore, int file, int blockIndex) {
        StoreImage image = localStore.image(directory.collections());
        try (ImageReader source = image.open(file)) {
            return reader.read(source, image.fileBytes(file), layout.indexInFile(blockIndex))
                    == layout.checksum(blockIndex);
        } catch (VectorsException ex) {
            LOG.warn("Cannot reuse a local block for the snapshot: {}", ex.getMessage());
            return false;
        }
    }

    private boolean writeZeros(int blockIndex) throws IOException {
        int length = layout.length(blockIndex);
        MemorySegment.ofBuffer(scratch.clear()).fill((byte) 0);
        if (Checksums.of(scratch.clear().limit(length)) != layout.checksum(blockIndex)) {
            return false;
        }
        writeBlock(blockIndex, scratch.clear().limit(length));
        return true;
    }

    /**
     * Appends a chunk. Ignores it unless it starts at {@link #nextOffset} and a buffer is available.
     *
     * @throws IOException if the chunk crosses a block boundary
     */
    void write(long offset, DirectBuffer chunk, int chunkOffset, int length) throws IOException {
        if (offset != nextOffset() || !canAccept()) {
            return;
        }
        int blockIndex = layout.blockAt(offset);
        int position = (int) (offset - layout.start(blockIndex));
        if (position + length > layout.length(blockIndex)) {
            throw new IOException("chunk of " + length + " bytes at " + offset + " crosses the end of its block");
        }
        IncomingBlock current = receiving;
        if (current == null) {
            current = Objects.requireNonNull(findFreeBuffer(), "all buffers are in use");
            receiving = current;
        }
        if (position == 0) {
            current.reset(blockIndex);
        }
        current.append(chunk, chunkOffset, length);
        if (current.length() == layout.length(blockIndex)) {
            receiving = null;
            accepted.set(blockIndex);
            current.store(worker);
        }
    }

    private @Nullable IncomingBlock findFreeBuffer() {
        for (IncomingBlock block : buffers) {
            if (block.state() == IncomingBlock.State.FREE) {
                return block;
            }
        }
        if (buffers.size() == MAX_BUFFERS) {
            return null;
        }
        IncomingBlock allocated = new IncomingBlock(this::store);
        buffers.add(allocated);
        return allocated;
    }

    /** Verifies and writes a block on the worker thread. */
    private boolean store(int blockIndex, ByteBuffer bytes) throws IOException {
        if (Checksums.of(bytes.duplicate()) != layout.checksum(blockIndex)) {
            return false;
        }
        writeBlock(blockIndex, bytes);
        directory.reached(CheckpointStep.INCOMING_BLOCK);
        return true;
    }

    /**
     * Processes the blocks that the worker has finished. Pipeline thread only.
     *
     * @throws IOException if a block could not be written or failed verification twice
     */
    void pollCompletions(Counters<CheckpointCounter> counters) throws IOException {
        for (IncomingBlock block : buffers) {
            switch (block.state()) {
                case STORED -> {
                    stored.set(block.block());
                    counters.add(CheckpointCounter.RECEIVED_BYTES, block.length());
                    block.free();
                }
                case REJECTED -> {
                    LOG.warn("Snapshot block checksum mismatch: index={} block={}", manifest.index(), block.block());
                    counters.increment(CheckpointCounter.REJECTED_BLOCKS);
                    failIfRejectedTwice(block.block());
                    accepted.clear(block.block());
                    block.free();
                }
                case FAILED -> throw new IOException(block.failure());
                default -> {
                    // Free, still receiving, or owned by the worker.
                }
            }
        }
    }

    /**
     * A repeated mismatch suggests a new leader, whose checkpoint may have the same index and length but a different
     * row order.
     */
    private void failIfRejectedTwice(int block) throws IOException {
        if (rejected.get(block)) {
            throw new IOException("block " + block
                    + " failed verification twice; a new leader may be sending a different checkpoint");
        }
        rejected.set(block);
    }

    private void writeBlock(int blockIndex, ByteBuffer bytes) throws IOException {
        Path path = path(blockIndex);
        Path parent = path.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        writer.writeAt(path, bytes, fileOffset(blockIndex));
    }

    /** Deletes indexes built for an earlier snapshot with the same index, whose row order may differ. */
    private void removeDerivedFiles(StoreImage image, Set<Path> received) throws IOException {
        Set<String> retained = new HashSet<>();
        for (int file = 0; file < image.fileCount(); file++) {
            retained.add(image.fileName(file));
        }
        for (Path file : directory.files().list(image.directory(), "")) {
            if (!retained.contains(file.getFileName().toString())) {
                deleteUnless(received, file);
            }
        }
    }

    private void deleteUnless(Set<Path> received, Path path) throws IOException {
        if (!received.contains(path)) {
            directory.files().delete(path);
        } else if (Files.isDirectory(path)) {
            for (Path file : directory.files().list(path, "")) {
                deleteUnless(received, file);
            }
            directory.files().syncDirectory(path);
        }
    }

    /** Syncs all files and their directory entries. */
    void sync() throws IOException {
        Set<Path> received = new HashSet<>();
        for (IndexFiles.Entry file : indexFiles.entries()) {
            directory.files().sync(path(file));
            received.add(path(file));
            received.add(path(file).getParent());
        }
        for (StoreSection store : manifest.stores()) {
            Files.createDirectories(directory.collections().resolve(store.directoryName()));
            removeDerivedFiles(store.image(directory.collections()), received);
            directory.files().syncStore(store.image(directory.collections()));
        }
        directory.files().syncDirectory(directory.collections());
    }
}
