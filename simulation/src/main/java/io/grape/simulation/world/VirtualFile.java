package io.grape.simulation.world;

import io.grape.platform.file.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.SplittableRandom;

/**
 * A file on a {@link VirtualDisk}. Models the page cache and the durable contents separately, at sector granularity.
 */
final class VirtualFile implements JournalFile {
    private static final int SECTOR_BYTES = VirtualDisk.SECTOR_BYTES;
    private static final int MAX_FLIP_ATTEMPTS = 16;

    private final VirtualDisk disk;
    private final Path path;
    private ByteBuffer pageCache = ByteBuffer.allocate(0);
    private byte[] durableBytes = new byte[0];
    private final BitSet dirtySectors = new BitSet();
    private final BitSet corruptSectors = new BitSet();

    VirtualFile(VirtualDisk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    Path path() {
        return path;
    }

    @Override
    public long length() {
        return pageCache.capacity();
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        int end = (int) position + source.remaining();
        disk.onWrite(path, Math.max(0, end - pageCache.capacity()));
        if (end > pageCache.capacity()) {
            ByteBuffer expanded = ByteBuffer.allocate(end);
            expanded.put(0, pageCache, 0, pageCache.capacity());
            pageCache = expanded;
        }
        if (source.hasRemaining()) {
            dirtySectors.set((int) position / SECTOR_BYTES, (end + SECTOR_BYTES - 1) / SECTOR_BYTES);
        }
        pageCache.put((int) position, source, source.position(), source.remaining());
        source.position(source.limit());
    }

    @Override
    public void sync() throws IOException {
        if (disk.consumeSyncFailure()) {
            // A failed fsync marks pages clean even though they may never be persisted.
            persistRandomSectors(disk.random());
            throw new IOException("Input/output error (simulated sync of " + path + ")");
        }
        if (disk.ignoresSyncs()) {
            return;
        }
        if (durableBytes.length < pageCache.capacity()) {
            durableBytes = java.util.Arrays.copyOf(durableBytes, pageCache.capacity());
        }
        for (int sector = dirtySectors.nextSetBit(0); sector >= 0; sector = dirtySectors.nextSetBit(sector + 1)) {
            persistSector(sector);
        }
        dirtySectors.clear();
    }

    private void persistSector(int sector) {
        int offset = sector * SECTOR_BYTES;
        pageCache.get(offset, durableBytes, offset, Math.min(SECTOR_BYTES, durableBytes.length - offset));
        corruptSectors.clear(sector);
    }

    private void persistRandomSectors(SplittableRandom random) {
        int length = durableBytes.length;
        if (length < pageCache.capacity() && random.nextBoolean()) {
            durableBytes = java.util.Arrays.copyOf(durableBytes, pageCache.capacity());
            length = durableBytes.length;
        }
        for (int sector = dirtySectors.nextSetBit(0); sector >= 0; sector = dirtySectors.nextSetBit(sector + 1)) {
            if (sector * SECTOR_BYTES < length && random.nextBoolean()) {
                persistSector(sector);
            }
        }
        dirtySectors.clear();
    }

    /** Simulates a power loss: each dirty sector is randomly persisted or lost. */
    void cutPower(SplittableRandom random) {
        persistRandomSectors(random);
        pageCache = ByteBuffer.wrap(durableBytes.clone());
    }

    /** Simulates a process kill: detaches existing mappings and preserves the page cache. */
    void kill() {
        pageCache = ByteBuffer.wrap(java.util.Arrays.copyOf(pageCache.array(), pageCache.capacity()));
    }

    /**
     * Flips one bit of a non-zero byte in a synced sector.
     *
     * @return whether such a byte was found before {@code limit}
     */
    boolean flipBit(SplittableRandom random, int limit) {
        int sectors = Math.min(limit, durableBytes.length) / SECTOR_BYTES;
        for (int attempt = 0; attempt < MAX_FLIP_ATTEMPTS && sectors > 0; attempt++) {
            int sector = random.nextInt(sectors);
            int offset = sector * SECTOR_BYTES + random.nextInt(SECTOR_BYTES);
            if (!dirtySectors.get(sector) && durableBytes[offset] != 0) {
                durableBytes[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                corruptSectors.set(sector);
                return true;
            }
        }
        return false;
    }

    /** Returns whether the file has no dirty sectors. */
    boolean isSynced() {
        return dirtySectors.isEmpty();
    }

    /** Returns whether the file still contains a flipped bit. */
    boolean isCorrupt() {
        return !corruptSectors.isEmpty();
    }

    /** Does nothing, because read errors are not simulated. */
    @Override
    public void checkReadable(int offset, int lengthBytes) {}

    /**
     * Supports read-only mappings only. Simulated nodes use positional writes, so that dirty sectors can be tracked.
     */
    @Override
    public ByteBuffer map(boolean writable, int lengthBytes) {
        if (writable) {
            throw new UnsupportedOperationException(
                    "writable mappings are not supported: dirty sectors cannot be tracked");
        }
        return pageCache.duplicate().limit(lengthBytes).slice();
    }

    /** Unsupported, because {@link #map} never returns a writable mapping. */
    @Override
    public void writeMapped(ByteBuffer mapping, ByteBuffer source, int offset) {
        throw new UnsupportedOperationException("writable mappings are not supported");
    }

    @Override
    public void syncMapped(ByteBuffer mapping, int offset, int lengthBytes) {
        throw new UnsupportedOperationException("writable mappings are not supported");
    }

    @Override
    public void unmap(ByteBuffer mapping) {}

    @Override
    public void close() {}
}
