package io.grape.testbed;

import io.grape.platform.file.FileOps;
import io.grape.platform.file.JournalFile;
import io.grape.platform.file.PlatformFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Journal file operations that can simulate a full or slow disk. Unsynced writes are tracked, so that they can be
 * discarded after the node is killed to simulate a power cut.
 */
final class FaultyFiles implements FileOps {
    private final FileOps delegate = new PlatformFiles();
    private final NodeFaults faults;
    private final Path unsyncedDirectory;

    /**
     * @param faults this node's fault controls
     * @param unsyncedDirectory directory for the {@link UnsyncedWrites} tracking files
     */
    FaultyFiles(NodeFaults faults, Path unsyncedDirectory) {
        this.faults = faults;
        this.unsyncedDirectory = unsyncedDirectory;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        delegate.createDirectories(directory);
    }

    @Override
    public List<Path> list(Path directory, String suffix) throws IOException {
        return delegate.list(directory, suffix);
    }

    @Override
    public JournalFile create(Path path) throws IOException {
        throwIfDiskFull();
        return new TrackedFile(delegate.create(path), UnsyncedWrites.open(unsyncedDirectory, path));
    }

    @Override
    public JournalFile open(Path path, boolean readOnly) throws IOException {
        JournalFile file = delegate.open(path, readOnly);
        return readOnly ? file : new TrackedFile(file, UnsyncedWrites.open(unsyncedDirectory, path));
    }

    @Override
    public void delete(Path path) throws IOException {
        delegate.delete(path);
        UnsyncedWrites.delete(unsyncedDirectory, path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        delegate.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return faults.isDiskFull() ? 0 : delegate.usableBytes(directory);
    }

    private void throwIfDiskFull() throws IOException {
        if (faults.isDiskFull()) {
            throw new IOException("No space left on device");
        }
    }

    /** A file whose unsynced ranges are tracked. Used by both the journal writer thread and the sync thread. */
    private final class TrackedFile implements JournalFile {
        private final JournalFile file;
        private final UnsyncedWrites writes;

        TrackedFile(JournalFile file, UnsyncedWrites writes) {
            this.file = file;
            this.writes = writes;
        }

        @Override
        public boolean isInPlace() throws IOException {
            return file.isInPlace();
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            writes.add(position, source.remaining());
            file.write(source, position);
        }

        @Override
        public void sync() throws IOException {
            long writeCount = writes.writeCount();
            delaySync();
            file.sync();
            writes.markSynced(writeCount);
        }

        private void delaySync() {
            long startNs = System.nanoTime();
            // The delay is read again, so that healing releases a sync that hangs.
            while (System.nanoTime() - startNs < TimeUnit.MICROSECONDS.toNanos(faults.syncDelayUs())) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }

        @Override
        public void checkReadable(int offset, int lengthBytes) throws IOException {
            file.checkReadable(offset, lengthBytes);
        }

        @Override
        public ByteBuffer map(boolean writable, int lengthBytes) throws IOException {
            return file.map(writable, lengthBytes);
        }

        @Override
        public void writeMapped(ByteBuffer mapping, ByteBuffer source, int offset) throws IOException {
            writes.add(offset, source.remaining());
            file.writeMapped(mapping, source, offset);
        }

        @Override
        public void syncMapped(ByteBuffer mapping, int offset, int lengthBytes) throws IOException {
            long writeCount = writes.writeCount();
            delaySync();
            file.syncMapped(mapping, offset, lengthBytes);
            writes.markSynced(writeCount);
        }

        @Override
        public void unmap(ByteBuffer mapping) {
            file.unmap(mapping);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
