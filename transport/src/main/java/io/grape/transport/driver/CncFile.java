package io.grape.transport.driver;

import io.aeron.CncFileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * What a media driver's command-and-control file says about its process.
 *
 * <p>Aeron's own accessors open the file for writing. If another process has just deleted it, they create an empty one
 * and fail with an {@link IndexOutOfBoundsException}. This class only reads, and accepts any content.
 *
 * @param processId id of the driver's process in its own PID namespace, or 0 if it has not been written
 * @param started when the driver started
 * @param heartbeat when the driver last ran
 */
record CncFile(long processId, Instant started, Instant heartbeat) {
    /** Reads the file in a driver's directory. Missing values are zero. */
    static CncFile read(Path directory) throws IOException {
        try (FileChannel file =
                FileChannel.open(directory.resolve(CncFileDescriptor.CNC_FILE), StandardOpenOption.READ)) {
            UnsafeBuffer metaData = readAt(file, 0, CncFileDescriptor.META_DATA_LENGTH);
            long ringLength = metaData.getInt(CncFileDescriptor.toDriverBufferLengthOffset(0));
            long trailerOffset =
                    CncFileDescriptor.META_DATA_LENGTH + Math.max(0, ringLength - RingBufferDescriptor.TRAILER_LENGTH);
            UnsafeBuffer trailer = readAt(file, trailerOffset, RingBufferDescriptor.TRAILER_LENGTH);
            return new CncFile(
                    CncFileDescriptor.pid(metaData),
                    Instant.ofEpochMilli(CncFileDescriptor.startTimestampMs(metaData)),
                    Instant.ofEpochMilli(trailer.getLong(RingBufferDescriptor.CONSUMER_HEARTBEAT_OFFSET)));
        } catch (NoSuchFileException e) {
            return new CncFile(0, Instant.EPOCH, Instant.EPOCH);
        }
    }

    private static UnsafeBuffer readAt(FileChannel file, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(bytes, offset);
        return new UnsafeBuffer(bytes);
    }
}
