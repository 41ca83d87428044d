package io.grape.platform.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open journal file. One thread writes while another may sync concurrently. */
public interface JournalFile extends Closeable {
    /** The minimum page size of a memory mapping. The actual page size is a multiple of this. */
    int PAGE_BYTES = 4096;

    /** Returns the length of the file in bytes. */
    long length() throws IOException;

    /** Writes the remaining bytes of {@code source} at a file position. */
    void write(ByteBuffer source, long position) throws IOException;

    /** Makes all preceding writes durable. */
    void sync() throws IOException;

    /** Returns whether the path that was opened still leads to this file. Does not allocate on Linux. Thread-safe. */
    default boolean isInPlace() throws IOException {
        return true;
    }

    /** Maps the first {@code lengthBytes} bytes of the file. Later writes are visible through the mapping. */
    ByteBuffer map(boolean writable, int lengthBytes) throws IOException;

    /**
     * Reads a range and discards the data, so that a media error surfaces as an exception. Through a mapping, the
     * same error would be thrown asynchronously, or would crash the JVM inside a checksum or copy. Also loads the
     * range into the page cache.
     *
     * @throws IOException if any part of the range cannot be read
     */
    void checkReadable(int offset, int lengthBytes) throws IOException;

    /**
     * Copies the remaining bytes of {@code source} into a writable mapping. Never returns normally if a page cannot be
     * written. The JVM then also throws an {@link InternalError} on the calling thread, during this call or soon after.
     */
    void writeMapped(ByteBuffer mapping, ByteBuffer source, int offset) throws IOException;

    /** Makes a range of a writable mapping durable. */
    void syncMapped(ByteBuffer mapping, int offset, int lengthBytes) throws IOException;

    /** Releases a mapping. It must not be accessed afterwards. */
    void unmap(ByteBuffer mapping);

    @Override
    void close() throws IOException;
}
