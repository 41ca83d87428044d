package io.grape.platform.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.agrona.BufferUtil;

/**
 * {@link FileOps} backed by the real file system.
 *
 * <p>Interrupting a thread during a write or sync closes the channel. The journal then fails, because the state on
 * disk is unknown.
 */
public final class PlatformFiles implements FileOps {
    @Override
    public void createDirectories(Path directory) throws IOException {
        DurableFile.createDirectories(directory);
    }

    @Override
    public List<Path> list(Path directory, String suffix) throws IOException {
        return Directories.list(directory, name -> name.endsWith(suffix));
    }

    @Override
    public JournalFile create(Path path) throws IOException {
        return PlatformFile.open(
                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public JournalFile open(Path path, boolean readOnly) throws IOException {
        return readOnly
                ? PlatformFile.open(path, StandardOpenOption.READ)
                : PlatformFile.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        DurableFile.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }

    private static final class PlatformFile implements JournalFile {
        /** On macOS only {@code F_FULLFSYNC} does, which {@link FileChannel#force} uses. */
        private static final boolean MSYNC_FLUSHES_DRIVE = "Linux".equals(System.getProperty("os.name"));

        private static final int READ_BUFFER_BYTES = 1 << 18;
        private static final VarHandle WORD =
                MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

        private final FileChannel channel;
        private final FileIdentity identity;

        private PlatformFile(FileChannel channel, FileIdentity identity) {
            this.channel = channel;
            this.identity = identity;
        }

        static PlatformFile open(Path path, StandardOpenOption... options) throws IOException {
            FileChannel channel = FileChannel.open(path, options);
            try {
                return new PlatformFile(channel, FileIdentity.of(path));
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }

        @Override
        public boolean isInPlace() throws IOException {
            return identity.isCurrent();
        }

        @Override
        public long length() throws IOException {
            return channel.size();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long next = position;
            while (source.hasRemaining()) {
                next += channel.write(source, next);
            }
        }

        @Override
        public void checkReadable(int offset, int lengthBytes) throws IOException {
            ByteBuffer block = ByteBuffer.allocateDirect(Math.min(lengthBytes, READ_BUFFER_BYTES));
            int end = offset + lengthBytes;
            for (int position = offset; position < end; position += block.position()) {
                block.clear().limit(Math.min(block.capacity(), end - position));
                if (channel.read(block, position) <= 0) {
                    throw new IOException("cannot read bytes [" + position + ", " + end + "): unexpected end of file");
                }
            }
        }

        @Override
        public void sync() throws IOException {
            channel.force(false);
        }

        @Override
        public ByteBuffer map(boolean writable, int lengthBytes) throws IOException {
            return channel.map(writable ? MapMode.READ_WRITE : MapMode.READ_ONLY, 0, lengthBytes);
        }

        @Override
        public void writeMapped(ByteBuffer mapping, ByteBuffer source, int offset) throws IOException {
            try {
                mapping.put(offset, source, source.position(), source.remaining());
                // After SIGBUS the JVM skips the rest of the copy and continues. It throws only at a later safepoint.
                if (!holds(mapping, offset, source)) {
                    throw new InternalError("the copy was not completed");
                }
            } catch (InternalError fault) {
                throw new IOException("a mapped page is not writable; check the disk and its free space", fault);
            }
            source.position(source.limit());
        }

        /** Uses plain loads, because a fault inside {@link ByteBuffer#mismatch} would crash the JVM. */
        private static boolean holds(ByteBuffer mapping, int offset, ByteBuffer source) {
            int length = source.remaining();
            int i = 0;
            while (i + Long.BYTES <= length
                    && (long) WORD.get(mapping, offset + i) == (long) WORD.get(source, source.position() + i)) {
                i += Long.BYTES;
            }
            while (i < length && mapping.get(offset + i) == source.get(source.position() + i)) {
                i++;
            }
            return i == length;
        }

        @Override
        public void syncMapped(ByteBuffer mapping, int offset, int lengthBytes) throws IOException {
            try {
                ((MappedByteBuffer) mapping).force(offset, lengthBytes);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
            if (!MSYNC_FLUSHES_DRIVE) {
                sync();
            }
        }

        @Override
        public void unmap(ByteBuffer mapping) {
            BufferUtil.free(mapping);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
