package io.grape.raft.journal;

import io.grape.platform.file.FileOps;
import io.grape.platform.file.JournalFile;
import io.grape.platform.file.PlatformFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** The real file system with fault injection. */
public final class FaultyFiles implements FileOps {
    private final PlatformFiles platform = new PlatformFiles();
    public volatile long usableBytes = Long.MAX_VALUE;
    volatile boolean failSync;
    volatile boolean failWrite;

    /** Whether segment preallocation throws {@link OutOfMemoryError}. */
    volatile boolean failWithOutOfMemory;

    private final Thread testThread = Thread.currentThread();

    /** Number of syncs on the test thread. Excludes the pool's background syncs. */
    int syncCount;
    /** File offset at which the test thread's last write ended. */
    long lastWriteEnd;

    @Override
    public void createDirectories(Path directory) throws IOException {
        platform.createDirectories(directory);
    }

    @Override
    public List<Path> list(Path directory, String suffix) throws IOException {
        return platform.list(directory, suffix);
    }

    @Override
    public JournalFile create(Path path) throws IOException {
        return new FaultyFile(platform.create(path));
    }

    @Override
    public JournalFile open(Path path, boolean readOnly) throws IOException {
        return new FaultyFile(platform.open(path, readOnly));
    }

    @Override
    public void delete(Path path) throws IOException {
        platform.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        platform.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path directory) {
        if (failWithOutOfMemory) {
            throw new OutOfMemoryError("injected");
        }
        return usableBytes;
    }

    private final class FaultyFile implements JournalFile {
        private final JournalFile file;

        private FaultyFile(JournalFile file) {
            this.file = file;
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            if (failWrite) {
                throw new IOException("Input/output error (injected write)");
            }
            if (Thread.currentThread() == testThread) {
                lastWriteEnd = position + source.remaining();
            }
            file.write(source, position);
        }

        @Override
        public void sync() throws IOException {
            failOrCount();
            file.sync();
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
            if (failWrite) {
                throw new IOException("Input/output error (injected write)");
            }
            file.writeMapped(mapping, source, offset);
        }

        @Override
        public void syncMapped(ByteBuffer mapping, int offset, int lengthBytes) throws IOException {
            failOrCount();
            file.syncMapped(mapping, offset, lengthBytes);
        }

        private void failOrCount() throws IOException {
            if (failSync) {
                throw new IOException("Input/output error (injected sync)");
            }
            if (Thread.currentThread() == testThread) {
                syncCount++;
            }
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
