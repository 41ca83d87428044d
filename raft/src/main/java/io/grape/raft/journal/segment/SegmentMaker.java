package io.grape.raft.journal.segment;

import io.grape.codecs.FaultException;
import io.grape.codecs.FaultException.Severity;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.JournalFile;
import io.grape.raft.journal.segment.SegmentDescriptor.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/** Creates, zero-fills, frees and deletes segment files. Not thread-safe. */
final class SegmentMaker {
    /** Each chunk is synced separately, so a journal sync waits for at most one chunk. */
    private static final int FILL_CHUNK_BYTES = 1 << 19;

    /** Idle segments are retained only while the volume has this many times their size free. */
    private static final int PLENTY = 8;

    private final SegmentPool.Settings settings;
    private final FileOps files;
    private final IntConsumer pause;
    private int nextFileNumber;

    /**
     * @param settings segment location and size
     * @param files the file system
     * @param nextFileNumber number to use in the name of the next new file
     * @param pause called between chunks with the number of bytes zeroed so far; may block
     */
    SegmentMaker(SegmentPool.Settings settings, FileOps files, int nextFileNumber, IntConsumer pause) {
        this.pause = pause;
        this.settings = settings;
        this.files = files;
        this.nextFileNumber = nextFileNumber;
    }

    /**
     * Creates a free segment, zero-filled and synced.
     *
     * @throws FaultException with severity RETRY if the volume has too little free space
     */
    Segment make() throws IOException {
        long usable = files.usableBytes(settings.directory());
        long needed = settings.segmentBytes() + settings.minFreeBytes();
        if (usable < needed) {
            throw new FaultException(
                    Severity.RETRY,
                    ErrorCode.STORAGE_FULL,
                    "a journal segment in " + settings.directory() + " needs " + settings.segmentBytes() + " bytes plus a reserve of " + settings.minFreeBytes() + " (" + needed + " in total), but only " + usable + " are available: free some space",
                    null);
        }
        Path path =
                settings.directory().resolve(String.format("%08d%s", nextFileNumber, SegmentDescriptor.FILE_SUFFIX));
        nextFileNumber++;
        JournalFile file = files.create(path);
        try {
            clear(file, 0);
            // Write the header last, so that a file without one is known to be incomplete and empty.
            file.write(freeHeader().encode(), 0);
            file.force();
            files.forceDirectory(settings.directory());
            return new Segment(path, file, file.map(settings.mapWritable(), settings.segmentBytes()));
        } catch (IOException e) {
            abandon(path, file, e);
            throw e;
        }
    }

    /** Fills a file with zeros from an offset to its end, syncing after each chunk. */
    void clear(JournalFile file, int from) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(FILL_CHUNK_BYTES, settings.segmentBytes()));
        int position = from;
        while (position < settings.segmentBytes()) {
            zeros.clear().limit(Math.min(zeros.capacity(), settings.segmentBytes() - position));
            int length = zeros.remaining();
            file.write(zeros, position);
            file.force();
            position += length;
            if (position < settings.segmentBytes()) {
                pause.accept(position);
            }
        }
    }

    /** Durably marks a segment as free in its header. */
    void markFree(Segment segment) throws IOException {
        segment.file().write(freeHeader().encode(), 0);
        segment.file().force();
        segment.assign(SegmentDescriptor.FREE, 0);
    }

    /** Removes a free segment. */
    void remove(Segment segment) throws IOException {
        segment.close();
        files.delete(segment.path());
    }

    /** Returns whether the volume has enough free space to retain this many idle segments. */
    boolean mayKeep(int segments) throws IOException {
        return files.usableBytes(settings.directory()) - settings.minFreeBytes()
                >= (long) PLENTY * segments * settings.segmentBytes();
    }

    /** Returns whether the volume reports too little free space for one segment. */
    boolean isDiskFull() throws IOException {
        return files.usableBytes(settings.directory()) < settings.segmentBytes();
    }

    private void abandon(Path path, JournalFile file, IOException cause) {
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
