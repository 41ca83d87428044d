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

/**
 * Makes, clears, frees and removes segment files. Thread: whoever owns the object; it keeps no lock.
 */
final class SegmentMaker {
    /** Forced one by one: the log's own forces wait for one of them at most. */
    private static final int FILL_CHUNK_BYTES = 1 << 19;

    /** How many times their own room the volume must have left for segments that lie idle. */
    private static final int PLENTY = 8;

    private final SegmentPool.Settings settings;
    private final FileOps files;
    private final IntConsumer pause;
    private int nextFileNumber;

    /**
     * @param settings       where and how large
     * @param files          the file system
     * @param nextFileNumber number for the next new file's name
     * @param pause          told between two pieces how many bytes of the file are zeros; may take its time
     */
    SegmentMaker(SegmentPool.Settings settings, FileOps files, int nextFileNumber, IntConsumer pause) {
        this.pause = pause;
        this.settings = settings;
        this.files = files;
        this.nextFileNumber = nextFileNumber;
    }

    /**
     * Makes a free segment of zeros that are on disk.
     *
     * @throws FaultException with severity RETRY if the volume has no room for it
     */
    Segment make() throws IOException {
        long usable = files.usableBytes(settings.directory());
        long needed = settings.segmentBytes() + settings.minFreeBytes();
        if (usable < needed) {
            throw new FaultException(
                    Severity.RETRY,
                    ErrorCode.STORAGE_FULL,
                    "a journal segment in " + settings.directory() + " needs " + settings.segmentBytes()
                            + " bytes and must leave " + settings.minFreeBytes() + " free, " + needed
                            + " in all, but only " + usable + " are usable: free some space",
                    null);
        }
        Path path =
                settings.directory().resolve(String.format("%08d%s", nextFileNumber, SegmentDescriptor.FILE_SUFFIX));
        nextFileNumber++;
        JournalFile file = files.create(path);
        try {
            clear(file, 0);
            // The header goes last: a file without it was never finished and holds nothing.
            file.write(freeHeader().encode(), 0);
            file.force();
            files.forceDirectory(settings.directory());
            return new Segment(path, file, file.map(settings.mapWritable(), settings.segmentBytes()));
        } catch (IOException e) {
            abandon(path, file, e);
            throw e;
        }
    }

    /** Fills a file with zeros from an offset to its end, and forces them piece by piece. */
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

    /** Writes into a segment's header that it is free, and forces that. */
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

    /** Returns whether nobody will miss the room of so many free segments soon. */
    boolean mayKeep(int segments) throws IOException {
        return files.usableBytes(settings.directory()) - settings.minFreeBytes()
                >= (long) PLENTY * segments * settings.segmentBytes();
    }

    /** Returns whether the volume has no room for a segment, as far as can be known. */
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
