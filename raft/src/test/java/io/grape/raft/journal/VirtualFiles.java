package io.grape.raft.journal;

import io.grape.platform.file.FileOps;
import io.grape.platform.file.JournalFile;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An in-memory file system that simulates power loss. Each unsynced sector and directory entry survives at random.
 *
 * <p>Thread-safe to the extent that the journal requires.
 */
final class VirtualFiles implements FileOps {
    private static final int SECTOR_BYTES = 512;

    private final TreeMap<Path, VirtualFile> byPath = new TreeMap<>();
    private final TreeMap<Path, VirtualFile> durableNames = new TreeMap<>();
    private volatile Consumer<String> beforeOperation = operation -> {};
    private final Map<Path, BitSet> unreadable = new HashMap<>();
    private long remainingWrites = Long.MAX_VALUE;

    /**
     * Sets a callback that runs before each operation that modifies or syncs a file. Calls are serialized and run on
     * the calling thread.
     */
    void beforeOperation(Consumer<String> callback) {
        beforeOperation = callback;
    }

    private synchronized void notifyBefore(String operation) {
        beforeOperation.accept(operation);
    }

    /** Makes the page at the given offset unreadable. Other pages are unaffected. */
    synchronized void makeUnreadable(Path path, int offset) {
        unreadable.computeIfAbsent(path, file -> new BitSet()).set(offset / JournalFile.PAGE_BYTES);
    }

    private synchronized boolean isReadable(Path path, int offset, int lengthBytes) {
        BitSet pages = unreadable.get(path);
        int next = pages == null ? -1 : pages.nextSetBit(offset / JournalFile.PAGE_BYTES);
        return next < 0 || next * JournalFile.PAGE_BYTES >= offset + lengthBytes;
    }

    /** Allows the given number of writes and file creations, after which the disk is full. */
    synchronized void limitWrites(long writes) {
        remainingWrites = writes;
    }

    private synchronized void consumeWrite() throws IOException {
        if (remainingWrites == 0) {
            throw new IOException("No space left on device");
        }
        remainingWrites--;
    }

    @Override
    public void createDirectories(Path directory) {}

    @Override
    public synchronized List<Path> list(Path directory, String suffix) {
        return byPath.keySet().stream()
                .filter(path ->
                        directory.equals(path.getParent()) && path.toString().endsWith(suffix))
                .toList();
    }

    @Override
    public synchronized JournalFile create(Path path) throws IOException {
        if (byPath.containsKey(path)) {
            throw new IOException(path + " exists");
        }
        notifyBefore("creating " + path);
        consumeWrite();
        VirtualFile file = new VirtualFile(this, path);
        byPath.put(path, file);
        return file;
    }

    @Override
    public synchronized JournalFile open(Path path, boolean readOnly) throws IOException {
        VirtualFile file = byPath.get(path);
        if (file == null) {
            throw new IOException(path + " does not exist");
        }
        return file;
    }

    @Override
    public synchronized void delete(Path path) {
        notifyBefore("deleting " + path);
        byPath.remove(path);
    }

    @Override
    public synchronized void syncDirectory(Path directory) {
        notifyBefore("syncing directory " + directory);
        durableNames.clear();
        durableNames.putAll(byPath);
    }

    @Override
    public synchronized long usableBytes(Path directory) {
        return remainingWrites == 0 ? 0 : Long.MAX_VALUE;
    }

    /** Returns the disk contents after power loss: all synced data and a random subset of the rest. */
    synchronized VirtualFiles afterPowerCut(Random random) {
        VirtualFiles survivor = new VirtualFiles();
        TreeMap<Path, VirtualFile> names = new TreeMap<>();
        durableNames.forEach((path, file) -> {
            if (byPath.get(path) == file || random.nextBoolean()) {
                names.put(path, file);
            }
        });
        byPath.forEach((path, file) -> {
            if (durableNames.get(path) != file && random.nextBoolean()) {
                names.put(path, file);
            }
        });
        names.forEach((path, file) -> survivor.byPath.put(path, file.afterPowerCut(survivor, random)));
        survivor.durableNames.putAll(survivor.byPath);
        return survivor;
    }

    /** Returns the disk contents after a process crash, including the page cache. */
    synchronized VirtualFiles copy() {
        VirtualFiles copy = new VirtualFiles();
        byPath.forEach((path, file) -> copy.byPath.put(path, file.copy(copy)));
        byPath.forEach((path, file) -> {
            if (durableNames.get(path) == file) {
                copy.durableNames.put(path, copy.byPath.get(path));
            }
        });
        return copy;
    }

    synchronized List<Path> paths() {
        return List.copyOf(byPath.keySet());
    }

    /** Returns the sequences of the live segments. Safe while an open journal's pool creates and deletes files. */
    synchronized List<Long> sequences() {
        return byPath.values().stream()
                .map(file -> file.cache)
                .filter(bytes -> bytes.capacity() >= SegmentDescriptor.HEADER_LENGTH)
                .map(SegmentDescriptor::decode)
                .filter(header -> header != null && header.sequence() >= 0)
                .map(SegmentDescriptor.Header::sequence)
                .toList();
    }

    /** Returns the mutable contents of a file. */
    synchronized ByteBuffer bytes(Path path) {
        VirtualFile file = byPath.get(path);
        if (file == null) {
            throw new IllegalArgumentException(path.toString());
        }
        return file.cache;
    }

    private static ByteBuffer copyOf(ByteBuffer bytes) {
        ByteBuffer copy = ByteBuffer.allocateDirect(bytes.capacity());
        copy.put(0, bytes, 0, bytes.capacity());
        return copy;
    }

    private static final class VirtualFile implements JournalFile {
        private final VirtualFiles owner;
        private final Path path;
        private ByteBuffer cache = ByteBuffer.allocateDirect(0);
        private ByteBuffer disk = ByteBuffer.allocateDirect(0);

        private VirtualFile(VirtualFiles owner, Path path) {
            this.owner = owner;
            this.path = path;
        }

        @Override
        public synchronized long length() {
            return cache.capacity();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            owner.notifyBefore("writing " + source.remaining() + " bytes at " + position + " of " + path);
            owner.consumeWrite();
            store(source, position);
        }

        private synchronized void store(ByteBuffer source, long position) {
            int end = (int) position + source.remaining();
            if (end > cache.capacity()) {
                ByteBuffer expanded = ByteBuffer.allocateDirect(end);
                expanded.put(0, cache, 0, cache.capacity());
                cache = expanded;
            }
            cache.put((int) position, source, source.position(), source.remaining());
            source.position(source.limit());
        }

        @Override
        public void sync() {
            owner.notifyBefore("syncing " + path);
            persist();
        }

        private synchronized void persist() {
            disk = copyOf(cache);
        }

        @Override
        public synchronized ByteBuffer map(boolean writable, int lengthBytes) {
            return cache.duplicate().limit(lengthBytes).slice();
        }

        @Override
        public void checkReadable(int offset, int lengthBytes) throws IOException {
            if (!owner.isReadable(path, offset, lengthBytes)) {
                throw new IOException("Input/output error (virtual)");
            }
        }

        @Override
        public void writeMapped(ByteBuffer mapping, ByteBuffer source, int offset) throws IOException {
            // Unlike a system call, a copy can be interrupted within a sector.
            int half = source.remaining() / 2;
            write(source.slice(source.position(), half), offset);
            write(source.position(source.position() + half), offset + half);
        }

        @Override
        public void syncMapped(ByteBuffer mapping, int offset, int lengthBytes) {
            owner.notifyBefore("syncing a range of " + path);
            synchronized (this) {
                disk.put(offset, cache, offset, lengthBytes);
            }
        }

        @Override
        public void unmap(ByteBuffer mapping) {}

        @Override
        public void close() {}

        private synchronized VirtualFile copy(VirtualFiles newOwner) {
            VirtualFile copy = new VirtualFile(newOwner, path);
            copy.cache = copyOf(cache);
            copy.disk = copyOf(disk);
            return copy;
        }

        private synchronized VirtualFile afterPowerCut(VirtualFiles newOwner, Random random) {
            VirtualFile survivor = new VirtualFile(newOwner, path);
            survivor.cache = copyOf(disk);
            int common = Math.min(disk.capacity(), cache.capacity());
            for (int offset = 0; offset < common; offset += SECTOR_BYTES) {
                if (random.nextBoolean()) {
                    survivor.cache.put(offset, cache, offset, Math.min(SECTOR_BYTES, common - offset));
                }
            }
            survivor.disk = copyOf(survivor.cache);
            return survivor;
        }
    }
}
