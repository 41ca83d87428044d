package io.grape.ingest.format;

import dev.hardwood.InputFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Parquet input that maps large ranges, because a column chunk can exceed the heap. Thread-safe.
 */
final class ChannelInputFile implements InputFile {
    private static final int MAX_HEAP_BYTES = 1 << 20;

    private final Path path;
    private final FileChannel channel;
    private final long length;

    ChannelInputFile(Path path) throws IOException {
        this.path = path;
        this.channel = FileChannel.open(path, StandardOpenOption.READ);
        this.length = channel.size();
    }

    @Override
    public void open() {
        // The constructor already opened the channel.
    }

    @Override
    public ByteBuffer readRange(long offset, int count) throws IOException {
        if (offset < 0 || count < 0 || offset > length - count) {
            throw new EOFException(
                    "cannot read " + count + " bytes at offset " + offset + "; the file size is " + length + " bytes");
        }
        if (count > MAX_HEAP_BYTES) {
            return channel.map(FileChannel.MapMode.READ_ONLY, offset, count);
        }
        ByteBuffer bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                throw new EOFException("file was truncated at offset " + (offset + bytes.position()));
            }
        }
        return bytes.flip();
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public String name() {
        return path.toString();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
