package io.grape.vectors.segment;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * File reads that report device errors as corruption, with the file and offset. Through a memory mapping, the same
 * error would surface asynchronously or crash the process.
 *
 * <p>Other failures, such as denied permission or exhausted file descriptors, are not reported as corruption, because
 * that could cause intact data to be discarded. Thread-safe if each thread uses its own channel and buffer.
 */
public final class DiskReads {
    /**
     * The OS message for EIO. In other locales it does not match, so the error is reported as an I/O failure and
     * startup aborts.
     */
    private static final String DEVICE_ERROR = "Input/output error";

    private DiskReads() {}

    /**
     * Fills the rest of the buffer, reading from the given file offset.
     *
     * @throws VectorsException with {@code CORRUPT_FILE} on a read error or a premature end of file, or
     *     {@code IO_FAILED} if the channel is closed
     */
    public static void readFully(FileChannel channel, Path path, long offset, ByteBuffer target) {
        long position = offset;
        while (target.hasRemaining()) {
            int bytesRead = readSome(channel, path, position, target);
            if (bytesRead < 0) {
                throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " ends at offset " + position);
            }
            position += bytesRead;
        }
    }

    /** Returns the number of bytes read, or -1 at the end of the file. Reports errors like {@link #readFully}. */
    private static int readSome(FileChannel channel, Path path, long position, ByteBuffer target) {
        try {
            return channel.read(target, position);
        } catch (ClosedChannelException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot read " + path + ": channel closed", e);
        } catch (IOException e) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "file " + path + " cannot be read at offset " + position + ": " + e.getMessage(),
                    e);
        }
    }

    /** Checks that {@code [from, to)} is readable. Reports errors like {@link #readFully}. */
    static void requireReadable(FileChannel channel, Path path, long from, long to, ByteBuffer scratch) {
        for (long position = from; position < to; position += scratch.limit()) {
            scratch.clear().limit((int) Math.min(scratch.capacity(), to - position));
            readFully(channel, path, position, scratch);
        }
    }

    /**
     * Reads a small file completely.
     *
     * @throws VectorsException if the file cannot be opened or read; see {@link #readFully}
     */
    public static byte[] readAllBytes(Path path) {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(channel.size()) + 1);
            while (readSome(channel, path, bytes.position(), bytes) >= 0) {
                if (!bytes.hasRemaining()) {
                    bytes = ByteBuffer.allocate(2 * bytes.capacity()).put(bytes.flip());
                }
            }
            return Arrays.copyOf(bytes.array(), bytes.position());
        } catch (IOException e) {
            throw openFailure(path, e);
        }
    }

    /** Translates a failure to open a file: {@code CORRUPT_FILE} for a device error, otherwise {@code IO_FAILED}. */
    static VectorsException openFailure(Path path, IOException cause) {
        boolean deviceError = cause instanceof FileSystemException failure && DEVICE_ERROR.equals(failure.getReason());
        return new VectorsException(
                deviceError ? Reason.CORRUPT_FILE : Reason.IO_FAILED,
                "cannot open " + path + ": " + cause.getMessage(),
                cause);
    }
}
