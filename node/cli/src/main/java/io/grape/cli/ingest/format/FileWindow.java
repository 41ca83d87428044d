package io.grape.cli.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Sliding read buffer over a file. Unlike a memory mapping, it reports concurrent truncation as an exception instead
 * of crashing the process. Not thread-safe.
 */
final class FileWindow implements Closeable {
    private static final int CAPACITY = 1 << 20;

    private final Path path;
    private final FileChannel channel;
    private final long fileLength;
    private final ByteBuffer buffer = ByteBuffer.allocate(CAPACITY).order(ByteOrder.LITTLE_ENDIAN);
    private long start;
    private int filled;

    FileWindow(Path path) throws IOException {
        this.path = path;
        this.channel = FileChannel.open(path, StandardOpenOption.READ);
        this.fileLength = channel.size();
    }

    /** Returns the file's length in bytes at the time it was opened. */
    long fileLength() {
        return fileLength;
    }

    /**
     * Returns a little-endian view of a byte range, valid until the next call.
     *
     * @param position file offset of the first byte
     * @param length number of bytes; must not exceed the buffer capacity
     * @throws GrapeException with {@code DATA_CORRUPT} if the range extends past the end of the file
     */
    ByteBuffer read(long position, int length) throws IOException {
        if (length > CAPACITY) {
            throw new IllegalArgumentException(
                    "read of " + length + " bytes exceeds the buffer capacity of " + CAPACITY);
        }
        if (position < start || position + length > start + filled) {
            fill(position, length);
        }
        int from = (int) (position - start);
        buffer.limit(from + length).position(from);
        return buffer;
    }

    private void fill(long position, int minBytes) throws IOException {
        buffer.clear();
        start = position;
        filled = 0;
        while (filled < CAPACITY) {
            int read = channel.read(buffer, position + filled);
            if (read < 0) {
                break;
            }
            filled += read;
        }
        if (filled < minBytes) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    path + ": unexpected end of file at byte " + (position + filled) + "; expected at least "
                            + (position + minBytes) + " bytes");
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
