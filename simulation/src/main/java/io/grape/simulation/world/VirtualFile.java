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
    private static final int SALVAGE_TRIES = 16;

    private final VirtualDisk disk;
    private final Path path;
    private ByteBuffer cache = ByteBuffer.allocate(0);
    private byte[] platter = new byte[0];
    private final BitSet unforced = new BitSet();
    private final BitSet bad = new BitSet();

    VirtualFile(VirtualDisk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    Path path() {
        return path;
    }

    @Override
    public long length() {
        return cache.capacity();
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        int end = (int) position + source.remaining();
        disk.onWrite(path, Math.max(0, end - cache.capacity()));
        if (end > cache.capacity()) {
            ByteBuffer longer = ByteBuffer.allocate(end);
            longer.put(0, cache, 0, cache.capacity());
            cache = longer;
        }
        if (source.hasRemaining()) {
            unforced.set((int) position / SECTOR_BYTES, (end + SECTOR_BYTES - 1) / SECTOR_BYTES);
        }
        cache.put((int) position, source, source.position(), source.remaining());
        source.position(source.limit());
    }

    @Override
    public void force() throws IOException {
        if (disk.mustFailForce()) {
            // A failed fsync marks pages clean even though they may never be persisted.
            surviveInPart(disk.random());
            throw new IOException("Input/output error (simulated sync of " + path + ")");
        }
        if (disk.forgetsForces()) {
            return;
        }
        if (platter.length < cache.capacity()) {
            platter = java.util.Arrays.copyOf(platter, cache.capacity());
        }
        for (int sector = unforced.nextSetBit(0); sector >= 0; sector = unforced.nextSetBit(sector + 1)) {
            store(sector);
        }
        unforced.clear();
    }

    private void store(int sector) {
        int at = sector * SECTOR_BYTES;
        cache.get(at, platter, at, Math.min(SECTOR_BYTES, platter.length - at));
        bad.clear(sector);
    }

    private void surviveInPart(SplittableRandom random) {
        int length = platter.length;
        if (length < cache.capacity() && random.nextBoolean()) {
            platter = java.util.Arrays.copyOf(platter, cache.capacity());
            length = platter.length;
        }
        for (int sector = unforced.nextSetBit(0); sector >= 0; sector = unforced.nextSetBit(sector + 1)) {
            if (sector * SECTOR_BYTES < length && random.nextBoolean()) {
                store(sector);
            }
        }
        unforced.clear();
    }

    /** Simulates a power loss: each dirty sector is randomly persisted or lost. */
    void cutPower(SplittableRandom random) {
        surviveInPart(random);
        cache = ByteBuffer.wrap(platter.clone());
    }

    /** Simulates a process kill: detaches existing mappings and preserves the page cache. */
    void kill() {
        cache = ByteBuffer.wrap(java.util.Arrays.copyOf(cache.array(), cache.capacity()));
    }

    /**
     * Flips one bit of a non-zero byte in a synced sector.
     *
     * @return whether such a byte was found before {@code limit}
     */
    boolean flipBit(SplittableRandom random, int limit) {
        int sectors = Math.min(limit, platter.length) / SECTOR_BYTES;
        for (int attempt = 0; attempt < SALVAGE_TRIES && sectors > 0; attempt++) {
            int sector = random.nextInt(sectors);
            int at = sector * SECTOR_BYTES + random.nextInt(SECTOR_BYTES);
            if (!unforced.get(sector) && platter[at] != 0) {
                platter[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                bad.set(sector);
                return true;
            }
        }
        return false;
    }

    /** Returns whether the file has no dirty sectors. */
    boolean isForced() {
        return unforced.isEmpty();
    }

    /** Returns whether the file still contains a flipped bit. */
    boolean isDamaged() {
        return !bad.isEmpty();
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
            throw new UnsupportedOperationException("writable mappings are not supported: dirty sectors cannot be tracked");
        }
        return cache.duplicate().limit(lengthBytes).slice();
    }

    /** Unsupported, because {@link #map} never returns a writable mapping. */
    @Override
    public void forceMapped(ByteBuffer mapping, int offset, int lengthBytes) {
        throw new UnsupportedOperationException("writable mappings are not supported");
    }

    @Override
    public void unmap(ByteBuffer mapping) {}

    @Override
    public void close() {}
}
