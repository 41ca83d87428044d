package io.grape.store.checkpoint;

import io.grape.platform.file.ExclusiveFile;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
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
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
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
 * <p>{@link #fill} and {@link #force} run exclusively on the checkpointer's thread. Complete blocks are verified and
 * written on the worker thread. Everything else runs on the pipeline thread.
 */
final class IncomingSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshot.class);

    /** Allows blocks to be received while earlier ones are being written. */
    private static final int BUFFERS = 4;

    /** Name of the lock file of an open store. */
    private static final String LOCK = "lock";

    private final CheckpointManifest manifest;
    private final SnapshotLayout layout;
    private final CheckpointDirectory directory;
    private final SnapshotWorker worker;
    private final WriteBehind disk;
    private final CheckpointStep.Listener steps;
    private final BitSet present;
    /** Blocks that are stored or queued for writing. */
    private final BitSet taken;
    /** Blocks that have failed checksum verification once. */
    private final BitSet rejected;

    private final BlockChecksums reader = new BlockChecksums();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(StoreSection.BLOCK_BYTES);
    private final List<ArrivingBlock> arriving = new ArrayList<>();
    private @Nullable ArrivingBlock gathering;

    /**
     * @param sent the manifest received from the leader
     * @param encodedBytes its encoded length
     * @param directory the group's local checkpoint directory
     */
    IncomingSnapshot(
            CheckpointManifest sent,
            int encodedBytes,
            CheckpointDirectory directory,
            SnapshotWorker worker,
            CheckpointStep.Listener steps) {
        this.layout = new SnapshotLayout(sent, encodedBytes);
        List<StoreSection> here = new ArrayList<>();
        sent.stores().forEach(store -> here.add(store.movedTo(sent.index())));
        this.manifest = new CheckpointManifest(
                sent.groupId(), sent.index(), sent.term(), sent.membership(), sent.state(), List.copyOf(here));
        this.directory = directory;
        this.worker = worker;
        this.disk = new WriteBehind(directory.files());
        this.steps = steps;
        this.present = new BitSet(layout.blocks());
        this.taken = new BitSet(layout.blocks());
        this.rejected = new BitSet(layout.blocks());
    }

    /** Returns the manifest with local store directory names. */
    CheckpointManifest manifest() {
        return manifest;
    }

    long totalBytes() {
        return layout.totalBytes();
    }

    /** Returns the stream offset of the first missing byte, or of the trailer if no block is missing. */
    long next() {
        int missing = taken.nextClearBit(0);
        if (missing >= layout.blocks()) {
            return layout.sealStart();
        }
        ArrivingBlock now = gathering;
        return layout.start(missing) + (now != null && now.block() == missing ? now.length() : 0);
    }

    /** Returns whether data is missing and a buffer is available for it. */
    boolean takesMore() {
        return taken.cardinality() < layout.blocks() && (gathering != null || free() != null);
    }

    boolean isComplete() {
        return present.cardinality() == layout.blocks();
    }

    /**
     * Fills in the blocks that are all zeros, or are available from an earlier transfer or the latest local
     * checkpoint.
     *
     * @return the number of bytes that need not be transferred
     */
    long fill(@Nullable CheckpointManifest local) throws IOException {
        // An abandoned snapshot with the same index may still have writes queued for these files.
        worker.awaitGiven();
        long filled = 0;
        for (int i = 0; i < layout.blocks(); i++) {
            // Write zeros before checking for staged data, because a file hole would pass that check.
            if (mayBeHole(i) || writeZeros(i) || isStaged(i) || copyFromOlderAttempt(i) || copyFromLocal(i, local)) {
                present.set(i);
                taken.set(i);
                filled += layout.length(i);
            }
        }
        return filled;
    }

    private StoreSection section(int i) {
        return manifest.stores().get(layout.section(i));
    }

    private Path path(int i) {
        StoreImage image = section(i).image(directory.collections());
        return image.directory().resolve(image.fileName(layout.file(i)));
    }

    private long fileOffset(int i) {
        return (long) layout.index(i) * StoreSection.BLOCK_BYTES;
    }

    /** Returns whether a block may be left unwritten. A file's last block may not, because it sets the file length. */
    private boolean mayBeHole(int i) {
        StoreImage image = section(i).image(directory.collections());
        return fileOffset(i) + layout.length(i) < image.fileBytes(layout.file(i))
                && image.isUnused(layout.file(i), fileOffset(i), layout.length(i));
    }

    private boolean isStaged(int i) throws IOException {
        return readMatching(path(i), i);
    }

    private boolean copyFromOlderAttempt(int i) throws IOException {
        String prefix = section(i).collectionId() + "@";
        List<Path> attempts;
        try (Stream<Path> all = Files.list(directory.collections())) {
            attempts = all.filter(path -> path.getFileName().toString().startsWith(prefix))
                    .toList();
        }
        for (Path attempt : attempts) {
            Path file = attempt.resolve(path(i).getFileName());
            if (!file.equals(path(i)) && readMatching(file, i)) {
                put(i, scratch.clear().limit(layout.length(i)));
                return true;
            }
        }
        return false;
    }

    /** Reads a block from a file into {@link #scratch}, and returns whether its checksum matches. */
    private boolean readMatching(Path file, int i) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            scratch.clear().limit(layout.length(i));
            long at = fileOffset(i);
            while (scratch.hasRemaining()) {
                int count = channel.read(scratch, at + scratch.position());
                if (count < 0) {
                    return false;
                }
            }
            return crc(scratch.flip()) == layout.checksum(i);
        }
    }

    private boolean copyFromLocal(int i, @Nullable CheckpointManifest local) throws IOException {
        if (local == null) {
            return false;
        }
        for (StoreSection mine : local.stores()) {
            if (mine.collectionId() != section(i).collectionId() || !sameFiles(mine, section(i))) {
                continue;
            }
            int file = localFile(mine.manifest(), section(i).manifest(), layout.file(i));
            if (file >= 0
                    && mine.checksums()[file][layout.index(i)] == layout.checksum(i)
                    && readLocal(mine, file, i)) {
                put(i, reader.bytes().clear().limit(layout.length(i)));
                return true;
            }
        }
        return false;
    }

    /** Reads a block of the local checkpoint. Missing or corrupt files are skipped; the verifier reports them. */
    private boolean readLocal(StoreSection mine, int file, int i) {
        StoreImage image = mine.image(directory.collections());
        try (StoreImage.OpenFile source = image.open(file)) {
            return reader.read(source, image.fileBytes(file), layout.index(i)) == layout.checksum(i);
        } catch (VectorsException ex) {
            LOG.warn("Cannot reuse a local block for the snapshot: {}", ex.getMessage());
            return false;
        }
    }

    private static boolean sameFiles(StoreSection a, StoreSection b) {
        return a.shape().equals(b.shape())
                && a.manifest().sizes().segmentRows() == b.manifest().sizes().segmentRows()
                && a.manifest().sizes().extentBytes() == b.manifest().sizes().extentBytes();
    }

    /** Maps a remote file number to the local one, or -1. Segments are numbered first, and their count may differ. */
    private static int localFile(StoreManifest mine, StoreManifest theirs, int file) {
        int segments = theirs.sizes().segments();
        if (file < segments) {
            return file < mine.sizes().segments() ? file : -1;
        }
        int extent = file - segments;
        return extent < mine.extentUsed().length ? mine.sizes().segments() + extent : -1;
    }

    private boolean writeZeros(int i) throws IOException {
        int length = layout.length(i);
        MemorySegment.ofBuffer(scratch.clear()).fill((byte) 0);
        if (crc(scratch.clear().limit(length)) != layout.checksum(i)) {
            return false;
        }
        put(i, scratch.clear().limit(length));
        return true;
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /**
     * Appends a chunk. Ignores it unless it starts at {@link #next} and a buffer is available.
     *
     * @throws IOException if the chunk crosses a block boundary
     */
    void write(long offset, DirectBuffer chunk, int chunkOffset, int length) throws IOException {
        if (offset != next() || !takesMore()) {
            return;
        }
        int i = layout.blockAt(offset);
        int at = (int) (offset - layout.start(i));
        if (at + length > layout.length(i)) {
            throw new IOException("chunk of " + length + " bytes at " + offset + " crosses the end of its block");
        }
        ArrivingBlock now = gathering;
        if (now == null) {
            now = requireFree();
            gathering = now;
        }
        if (at == 0) {
            now.gather(i);
        }
        now.add(chunk, chunkOffset, length);
        if (now.length() == layout.length(i)) {
            gathering = null;
            taken.set(i);
            now.store(worker);
        }
    }

    private ArrivingBlock requireFree() {
        ArrivingBlock free = free();
        if (free == null) {
            throw new IllegalStateException("all buffers are in use");
        }
        return free;
    }

    private @Nullable ArrivingBlock free() {
        for (ArrivingBlock block : arriving) {
            if (block.state() == ArrivingBlock.State.FREE) {
                return block;
            }
        }
        if (arriving.size() == BUFFERS) {
            return null;
        }
        ArrivingBlock more = new ArrivingBlock(this::store);
        arriving.add(more);
        return more;
    }

    /** Verifies and writes a block on the worker thread. */
    private boolean store(int i, ByteBuffer bytes) throws IOException {
        if (crc(bytes.duplicate()) != layout.checksum(i)) {
            return false;
        }
        put(i, bytes);
        steps.reached(CheckpointStep.INCOMING_BLOCK);
        return true;
    }

    /**
     * Processes the blocks that the worker has finished. Pipeline thread only.
     *
     * @throws IOException if a block could not be written or failed verification twice
     */
    void collect(CheckpointCounters counters) throws IOException {
        for (ArrivingBlock block : arriving) {
            switch (block.state()) {
                case STORED -> {
                    present.set(block.block());
                    counters.countReceived(block.length());
                    block.free();
                }
                case REJECTED -> {
                    LOG.warn("Snapshot block checksum mismatch: index={} block={}", manifest.index(), block.block());
                    counters.countRejectedBlock();
                    requireOneManifest(block.block());
                    taken.clear(block.block());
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
    private void requireOneManifest(int block) throws IOException {
        if (rejected.get(block)) {
            throw new IOException("block " + block + " failed verification twice; a new leader may be sending a different checkpoint");
        }
        rejected.set(block);
    }

    private void put(int i, ByteBuffer bytes) throws IOException {
        Path path = path(i);
        Path parent = path.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        disk.writeAt(path, bytes, fileOffset(i));
    }

    /** Deletes id maps and graphs built for an earlier snapshot with the same index, whose row order may differ. */
    private void removeDerived(StoreImage image) throws IOException {
        Set<String> arrived = new HashSet<>(Set.of(LOCK, ExclusiveFile.guardOf(LOCK)));
        for (int file = 0; file < image.fileCount(); file++) {
            arrived.add(image.fileName(file));
        }
        for (Path file : directory.files().list(image.directory(), "")) {
            if (!arrived.contains(file.getFileName().toString())) {
                directory.files().delete(file);
            }
        }
    }

    /** Syncs all files and their directory entries. */
    void force() throws IOException {
        for (StoreSection store : manifest.stores()) {
            Files.createDirectories(directory.collections().resolve(store.directoryName()));
            removeDerived(store.image(directory.collections()));
            directory.files().forceStore(store.image(directory.collections()));
        }
        directory.files().forceDirectory(directory.collections());
    }
}
