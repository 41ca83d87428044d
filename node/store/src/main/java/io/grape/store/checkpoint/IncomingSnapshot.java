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
 * The files of a snapshot that is arriving: which blocks are here, where they may come from, and their checksums.
 *
 * <p>Every block that is in use is really written, zeros too, so that a store that is opened on them never stores into a hole
 * of a full disk. Threads: {@link #fill} and {@link #force} on the checkpointer's, while nothing else runs; whole blocks are
 * checked and written on the worker's; the rest is the pipeline's.
 */
final class IncomingSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshot.class);

    /** Blocks that arrive while others are being written. */
    private static final int BUFFERS = 4;

    /** Of whoever has the store open. */
    private static final String LOCK = "lock";

    private final CheckpointManifest manifest;
    private final SnapshotLayout layout;
    private final CheckpointDirectory directory;
    private final SnapshotWorker worker;
    private final WriteBehind disk;
    private final CheckpointStep.Listener steps;
    private final BitSet present;
    /** What is present or on its way to the disk. */
    private final BitSet taken;
    /** What has arrived with a wrong checksum. */
    private final BitSet rejected;

    private final BlockChecksums reader = new BlockChecksums();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(StoreSection.BLOCK_BYTES);
    private final List<ArrivingBlock> arriving = new ArrayList<>();
    private @Nullable ArrivingBlock gathering;

    /**
     * @param sent         the manifest as it came
     * @param encodedBytes its length
     * @param directory    of the group here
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

    /** The manifest with the directories as they lie here. */
    CheckpointManifest manifest() {
        return manifest;
    }

    long totalBytes() {
        return layout.totalBytes();
    }

    /** Where the next bytes that are missing begin: a block, or the seal. */
    long next() {
        int missing = taken.nextClearBit(0);
        if (missing >= layout.blocks()) {
            return layout.sealStart();
        }
        ArrivingBlock now = gathering;
        return layout.start(missing) + (now != null && now.block() == missing ? now.length() : 0);
    }

    /** Whether bytes are missing, and there is room for them. */
    boolean takesMore() {
        return taken.cardinality() < layout.blocks() && (gathering != null || free() != null);
    }

    boolean isComplete() {
        return present.cardinality() == layout.blocks();
    }

    /**
     * Puts every block in its place that is here already: of an earlier attempt, of the stores as of the newest checkpoint
     * of this node, or zeros.
     *
     * @return bytes that need not be sent
     */
    long fill(@Nullable CheckpointManifest local) throws IOException {
        // Blocks of a snapshot of the same index that was given up may still be on their way to the same files.
        worker.awaitGiven();
        long filled = 0;
        for (int i = 0; i < layout.blocks(); i++) {
            // Zeros before what is staged: a hole reads as they do.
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

    /** The last block of a file gives it its length. */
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

    /** Reads a block's bytes from a file, as they lie there, into {@link #scratch}; true if the checksum is the one. */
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

    /** A file of this node that is missing or damaged has nothing to give; that is somebody else's to find. */
    private boolean readLocal(StoreSection mine, int file, int i) {
        StoreImage image = mine.image(directory.collections());
        try (StoreImage.OpenFile source = image.open(file)) {
            return reader.read(source, image.fileBytes(file), layout.index(i)) == layout.checksum(i);
        } catch (VectorsException ex) {
            LOG.warn("no blocks are taken from here: {}", ex.getMessage());
            return false;
        }
    }

    private static boolean sameFiles(StoreSection a, StoreSection b) {
        return a.shape().equals(b.shape())
                && a.manifest().sizes().segmentRows() == b.manifest().sizes().segmentRows()
                && a.manifest().sizes().extentBytes() == b.manifest().sizes().extentBytes();
    }

    /** Files are numbered segments first, and the number of segments differs. */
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
     * Takes the next bytes, which begin at {@link #next}, if there are any to take.
     *
     * @throws IOException if they do not fit the layout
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

    /** Thread: the worker's. */
    private boolean store(int i, ByteBuffer bytes) throws IOException {
        if (crc(bytes.duplicate()) != layout.checksum(i)) {
            return false;
        }
        put(i, bytes);
        steps.reached(CheckpointStep.INCOMING_BLOCK);
        return true;
    }

    /**
     * Learns what became of the blocks that were whole. Pipeline thread.
     *
     * @throws IOException if one could not be written, as on a full disk, or is not what the manifest says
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
                    LOG.warn("snapshot block with a wrong checksum index={} block={}", manifest.index(), block.block());
                    counters.countRejectedBlock();
                    requireOneManifest(block.block());
                    taken.clear(block.block());
                    block.free();
                }
                case FAILED -> throw new IOException(block.failure());
                default -> {
                    // Not whole, or the worker has it.
                }
            }
        }
    }

    /** Another leader's checkpoint of the same index and length need not have its rows in the same order. */
    private void requireOneManifest(int block) throws IOException {
        if (rejected.get(block)) {
            throw new IOException("block " + block + " is not the one of the manifest: another leader sends its own");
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

    /** An id map and a graph that were made here of an earlier snapshot of the index may name other rows. */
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

    /** Makes all files and their names durable. */
    void force() throws IOException {
        for (StoreSection store : manifest.stores()) {
            Files.createDirectories(directory.collections().resolve(store.directoryName()));
            removeDerived(store.image(directory.collections()));
            directory.files().forceStore(store.image(directory.collections()));
        }
        directory.files().forceDirectory(directory.collections());
    }
}
