package io.grape.raft.journal.segment;

import io.grape.platform.file.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An open segment file and its mapping.
 *
 * <p>{@link #assign} is called on the pipeline thread. {@link SegmentTable} safely publishes the segment to readers.
 */
public final class Segment {
    private final Path path;
    private final JournalFile file;
    private final ByteBuffer mapping;
    private final UnsafeBuffer buffer;
    private final int unreadableEnd;
    private volatile long sequence = SegmentDescriptor.FREE;
    private volatile int end;
    private int salt;
    private long liveBytes;
    private int liveEntries;
    private boolean closed;

    /**
     * @param path file path, used in messages
     * @param file the open file, already at its full length
     * @param mapping a mapping of the whole file
     */
    public Segment(Path path, JournalFile file, ByteBuffer mapping) {
        this(path, file, mapping, 0);
    }

    private Segment(Path path, JournalFile file, ByteBuffer mapping, int unreadableEnd) {
        this.unreadableEnd = unreadableEnd;
        this.path = path;
        this.file = file;
        this.mapping = mapping;
        this.buffer = new UnsafeBuffer(mapping);
    }

    /**
     * Opens an existing segment file. If some pages are unreadable, the segment is backed by an in-memory copy with
     * those pages zeroed, so readers see checksum failures instead of SIGBUS.
     *
     * @param path file path, used in messages
     * @param file the open file, already at its full length
     */
    public static Segment open(Path path, JournalFile file, boolean writable, int lengthBytes) throws IOException {
        ByteBuffer mapping = file.map(writable, lengthBytes);
        try {
            file.checkReadable(0, lengthBytes);
            return new Segment(path, file, mapping, 0);
        } catch (IOException unreadable) {
            ByteBuffer copy = ByteBuffer.allocateDirect(lengthBytes);
            int end = 0;
            for (int offset = 0; offset < lengthBytes; offset += JournalFile.PAGE_BYTES) {
                int length = Math.min(JournalFile.PAGE_BYTES, lengthBytes - offset);
                if (isReadable(file, offset, length)) {
                    copy.put(offset, mapping, offset, length);
                } else {
                    end = offset + length;
                }
            }
            file.unmap(mapping);
            return new Segment(path, file, copy, end);
        }
    }

    private static boolean isReadable(JournalFile file, int offset, int length) {
        try {
            file.checkReadable(offset, length);
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Returns the end offset of the last page that was unreadable when the file was opened, or 0 if all were
     * readable.
     */
    public int unreadableEnd() {
        return unreadableEnd;
    }

    /** Assigns the segment's sequence number and salt, and resets its live counts. */
    public void assign(long newSequence, int newSalt) {
        this.salt = newSalt;
        this.end = 0;
        // Written last, so that a thread that reads it also sees the salt and end of this use of the file.
        this.sequence = newSequence;
        this.liveEntries = 0;
        this.liveBytes = 0;
    }

    /** Publishes the offset after the last frame. */
    public void setEnd(int offset) {
        end = offset;
    }

    /** Returns the offset after the last frame. Thread-safe. */
    public int end() {
        return end;
    }

    /** Returns the file path. */
    public Path path() {
        return path;
    }

    /** Returns the open file. */
    public JournalFile file() {
        return file;
    }

    /** Returns the shared mapping. Callers must not rely on its position or limit. */
    public ByteBuffer mapping() {
        return mapping;
    }

    /** Returns the mapped bytes. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the file length in bytes. */
    public int length() {
        return mapping.capacity();
    }

    /** Returns the sequence number in the journal, or {@link SegmentDescriptor#FREE}. */
    public long sequence() {
        return sequence;
    }

    /** Returns the checksum salt, which changes each time the file is reused. */
    public int salt() {
        return salt;
    }

    /** Adjusts the live entry and byte counts. Pipeline thread only. */
    public void addLive(int entries, long bytes) {
        liveEntries += entries;
        liveBytes += bytes;
    }

    /** Returns the number of entries in this segment that are still part of a log. Pipeline thread only. */
    public int liveEntries() {
        return liveEntries;
    }

    /** Returns the total record size of the live entries. Pipeline thread only. */
    public long liveBytes() {
        return liveBytes;
    }

    /** Unmaps and closes the file; no thread may read it afterwards. */
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        file.unmap(mapping);
        file.close();
    }
}
