package io.grape.raft.journal.segment;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.common.FaultException.Severity;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.JournalFile;
import io.grape.raft.journal.segment.SegmentDescriptor.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/** Creates, zero-fills, frees and deletes segment files. Not thread-safe. */
final class SegmentAllocator {
    /** Each chunk is synced separately, so a journal sync waits for at most one chunk. */
    private static final int FILL_CHUNK_BYTES = 1 << 19;

    /** Idle segments are retained only while the volume has this many times their size free. */
    private static final int FREE_SPACE_FACTOR = 8;

    private final SegmentPool.Settings settings;
    private final FileOps files;
    private final IntConsumer throttle;
    private int nextFileNumber;

    /**
     * @param settings segment location and size
     * @param files the file system
     * @param nextFileNumber number to use in the name of the next new file
     * @param throttle called between chunks with the number of bytes zeroed so far; may block
     */
    SegmentAllocator(SegmentPool.Settings settings, FileOps files, int nextFileNumber, IntConsumer throttle) {
        this.throttle = throttle;
        this.settings = settings;
        this.files = files;
        this.nextFileNumber = nextFileNumber;
    }

    /**
     * Creates a free segment, zero-filled and synced.
     *
     * @throws FaultException with severity RETRY if the volume has too little free space
     */
    Segment create() throws IOException {
        long usableBytes = files.usableBytes(settings.directory());
        long requiredBytes = settings.segmentBytes() + settings.minFreeBytes();
        if (usableBytes < requiredBytes) {
            throw new FaultException(
                    Severity.RETRY,
                    ErrorCode.STORAGE_FULL,
                    "a journal segment in " + settings.directory() + " needs " + settings.segmentBytes()
                            + " bytes plus a reserve of " + settings.minFreeBytes() + " (" + requiredBytes
                            + " in total), but only " + usableBytes + " are available: free some space",
                    null);
        }
        Path path =
                settings.directory().resolve(String.format("%08d%s", nextFileNumber, SegmentDescriptor.FILE_SUFFIX));
        nextFileNumber++;
        JournalFile file = files.create(path);
        try {
            zeroFill(file, 0);
            // Write the header last, so that a file without one is known to be incomplete and empty.
            file.write(freeHeader().encode(), 0);
            file.sync();
            files.syncDirectory(settings.directory());
            return new Segment(path, file, file.map(settings.mapWritable(), settings.segmentBytes()));
        } catch (IOException e) {
            deletePartialFile(path, file, e);
            throw e;
        }
    }

    /** Fills a file with zeros from an offset to its end, syncing after each chunk. */
    void zeroFill(JournalFile file, int from) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(FILL_CHUNK_BYTES, settings.segmentBytes()));
        int position = from;
        while (position < settings.segmentBytes()) {
            zeros.clear().limit(Math.min(zeros.capacity(), settings.segmentBytes() - position));
            int length = zeros.remaining();
            file.write(zeros, position);
            file.sync();
            position += length;
            if (position < settings.segmentBytes()) {
                throttle.accept(position);
            }
        }
    }

    /**
     * Durably marks a segment as free in its header, and returns true. A segment with unreadable pages is deleted
     * instead, because it is backed by a copy in memory that would not show later writes to the file.
     */
    boolean freeOrDelete(Segment segment) throws IOException {
        if (segment.unreadableEnd() > 0) {
            remove(segment);
            files.syncDirectory(settings.directory());
            return false;
        }
        segment.file().write(freeHeader().encode(), 0);
        segment.file().sync();
        segment.assign(SegmentDescriptor.FREE, 0);
        return true;
    }

    /** Removes a free segment. */
    void remove(Segment segment) throws IOException {
        segment.close();
        files.delete(segment.path());
    }

    /** Returns whether the volume has enough free space to retain this many idle segments. */
    boolean mayRetain(int segments) throws IOException {
        return files.usableBytes(settings.directory()) - settings.minFreeBytes()
                >= (long) FREE_SPACE_FACTOR * segments * settings.segmentBytes();
    }

    /** Returns whether the volume reports too little free space for one segment. */
    boolean isDiskFull() throws IOException {
        return files.usableBytes(settings.directory()) < settings.segmentBytes();
    }

    private void deletePartialFile(Path path, JournalFile file, IOException cause) {
        try {
            file.close();
            files.delete(path);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private Header freeHeader() {
        return new Header(
                SegmentDescriptor.FORMAT_VERSION,
                0,
                SegmentDescriptor.FREE,
                settings.segmentBytes(),
                settings.nodeId(),
                settings.pipelineId(),
                0);
    }
}
