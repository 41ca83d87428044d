package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An append-only file of opaque payloads. A row references its payload by extent, offset and length.
 *
 * <pre>
 * Payload extent v1
 * offset  size   field    meaning
 *      0    64   header   see {@link FileHeader}
 *     64     *   payload  raw payloads, each padded to a multiple of 8 bytes
 * </pre>
 *
 * <p>Single writer; readers must hold a pin. Compaction reclaims the space of replaced payloads.
 */
public final class PayloadExtent implements AutoCloseable {
    private static final int ALIGNMENT_BYTES = 8;
    private static final int PREALLOCATION_BYTES = 1 << 20;

    private final MappedFile file;
    private final UnsafeBuffer mapping;
    private long usedBytes;
    private long allocatedBytes;

    private PayloadExtent(MappedFile file, long usedBytes) {
        this.file = file;
        this.mapping = new UnsafeBuffer(file.address(), Math.toIntExact(file.bytes()));
        this.usedBytes = usedBytes;
        this.allocatedBytes = usedBytes;
    }

    /** Creates an empty extent. The caller must have reserved its size from the disk budget. */
    public static PayloadExtent create(Path path, long bytes, int index) {
        MappedFile file = MappedFile.create(path, bytes);
        try {
            file.zeroFill(0, FileHeader.BYTES);
            FileHeader.write(file.memory(), FileHeader.PAYLOAD_MAGIC, SegmentLayout.NO_ROWS, index);
            return new PayloadExtent(file, FileHeader.BYTES);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Opens an extent at its checkpointed length. */
    public static PayloadExtent open(Path path, long bytes, int index, long usedBytes) {
        MappedFile file = MappedFile.open(path, bytes);
        try {
            FileHeader.validate(path, file.memory(), FileHeader.PAYLOAD_MAGIC, SegmentLayout.NO_ROWS, index);
            return new PayloadExtent(file, usedBytes);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Returns whether a payload of {@code length} bytes fits. */
    @HotPath
    public boolean fits(int length) {
        return usedBytes + length <= mapping.capacity();
    }

    /**
     * Allocates disk blocks for the next {@code length} bytes. Writer thread only.
     *
     * @throws io.grape.vectors.model.VectorsException with {@code DISK_FULL}, leaving the extent unchanged
     */
    @HotPath
    public void allocate(int length) {
        if (usedBytes + length > allocatedBytes) {
            long end = Math.min(mapping.capacity(), usedBytes + Math.max(length, PREALLOCATION_BYTES));
            file.zeroFill(allocatedBytes, end);
            allocatedBytes = end;
        }
    }

    /** Appends a payload and returns its offset. Call {@link #allocate} first. Writer thread only. */
    @HotPath
    public int append(DirectBuffer source, int offset, int length) {
        long position = usedBytes;
        source.boundsCheck(offset, length);
        mapping.putBytes(
                Objects.checkFromIndexSize((int) position, length, mapping.capacity()), source, offset, length);
        // Do not pad past the end of an unaligned file; manifest validation would reject the length.
        usedBytes = Math.min(mapping.capacity(), (position + length + ALIGNMENT_BYTES - 1) & -ALIGNMENT_BYTES);
        return (int) position;
    }

    /**
     * Copies a payload to {@code target}.
     *
     * @throws IndexOutOfBoundsException if a corrupt row references bytes outside the file, even when Agrona's bounds
     *     checks are disabled
     */
    @HotPath
    public void read(int offset, int length, ExpandableArrayBuffer target) {
        target.putBytes(0, mapping, Objects.checkFromIndexSize(offset, length, mapping.capacity()), length);
    }

    /** Returns the number of bytes in use, including the header. */
    public long usedBytes() {
        return usedBytes;
    }

    /** Returns the file length. */
    public long bytes() {
        return file.bytes();
    }

    /** Syncs the file. Writer thread only. */
    public void sync() {
        file.sync();
    }

    @Override
    public void close() {
        file.close();
    }
}
