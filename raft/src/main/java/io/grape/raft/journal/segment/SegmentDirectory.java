package io.grape.raft.journal.segment;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.JournalFile;
import io.grape.raft.journal.record.FrameReader;
import io.grape.raft.journal.segment.SegmentDescriptor.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the segment files in a directory and classifies them as live or free.
 *
 * <p>Confined to the thread that opens the journal.
 */
public final class SegmentDirectory {
    private final SegmentPool.Settings settings;
    private final FileOps files;
    private final List<LiveSegment> live = new ArrayList<>();
    private final List<Segment> free = new ArrayList<>();
    private final List<Segment> headerless = new ArrayList<>();
    private final List<FaultException> corruptions = new ArrayList<>();
    private int nextFileNumber;

    /**
     * A segment in use by the journal.
     *
     * @param segment the open file
     * @param header its decoded header
     */
    public record LiveSegment(Segment segment, Header header) {}

    /**
     * @param settings expected owner and size of the segments
     * @param files the file system
     */
    public SegmentDirectory(SegmentPool.Settings settings, FileOps files) {
        this.settings = settings;
        this.files = files;
    }

    /** Returns the live segments in ascending sequence order. There may be gaps. */
    public List<LiveSegment> live() {
        return live;
    }

    /** Returns the unused segment files. */
    public List<Segment> free() {
        return free;
    }

    /** Returns an error for each corrupt header that was reconstructed. */
    public List<FaultException> corruptions() {
        return corruptions;
    }

    /** Returns the number to use in the name of the next new file. */
    public int nextFileNumber() {
        return nextFileNumber;
    }

    /**
     * Opens every segment file.
     * @param repairHeaders whether to reconstruct a corrupt header from the segment's frames
     * @param hadSegments whether the journal is known not to be new, so that a file with a blank header may be in use
     * @throws FaultException DATA_CORRUPT if a header is corrupt and is not reconstructed, or a file has the wrong
     *     length
     * @throws GrapeException DATA_OWNED_BY_OTHER_NODE, DATA_FORMAT_UNSUPPORTED or INVALID_CONFIGURATION
     */
    public void load(boolean repairHeaders, boolean hadSegments) throws IOException {
        files.createDirectories(settings.directory());
        for (Path path : files.list(settings.directory(), SegmentDescriptor.FILE_SUFFIX)) {
            nextFileNumber = Math.max(nextFileNumber, numberOf(path) + 1);
            open(path);
        }
        live.sort(Comparator.comparingLong(liveSegment -> liveSegment.header().sequence()));
        if (hadSegments && live.isEmpty() && !headerless.isEmpty()) {
            throw corrupt(headerless.getFirst().path(), "has a corrupt header", null);
        }
        checkHeaderless(repairHeaders);
        live.sort(Comparator.comparingLong(liveSegment -> liveSegment.header().sequence()));
        for (int i = 1; i < live.size(); i++) {
            long sequence = live.get(i).header().sequence();
            if (live.get(i - 1).header().sequence() == sequence) {
                throw corrupt(live.get(i).segment().path(), "has duplicate sequence " + sequence, null);
            }
        }
    }

    /** Unmaps and closes all opened segments. */
    public void close() throws IOException {
        for (LiveSegment liveSegment : live) {
            liveSegment.segment().close();
        }
        for (Segment segment : free) {
            segment.close();
        }
        for (Segment segment : headerless) {
            segment.close();
        }
    }

    private void open(Path path) throws IOException {
        JournalFile file = files.open(path, false);
        long length = file.length();
        Header header = null;
        if (length >= SegmentDescriptor.HEADER_LENGTH) {
            header = readHeader(file);
        }
        if (header != null) {
            checkHeader(path, file, header);
        }
        if (length != settings.segmentBytes()) {
            file.close();
            if (header != null) {
                throw corrupt(path, "is " + length + " bytes long instead of " + header.segmentLength(), null);
            }
            // Preallocation did not complete, since the header is written last.
            files.delete(path);
            return;
        }
        if (header != null && header.sequence() == SegmentDescriptor.FREE) {
            // No readability check: a free segment is always written before it is read.
            free.add(new Segment(path, file, file.map(settings.mapWritable(), settings.segmentBytes())));
            return;
        }
        Segment segment = Segment.open(path, file, settings.mapWritable(), settings.segmentBytes());
        if (header == null) {
            headerless.add(segment);
        } else {
            segment.assign(header.sequence(), header.salt());
            live.add(new LiveSegment(segment, header));
        }
    }

    /** Returns the header, or null if it is corrupt or unreadable. */
    private static @Nullable Header readHeader(JournalFile file) throws IOException {
        ByteBuffer start = file.map(false, SegmentDescriptor.HEADER_LENGTH);
        try {
            file.checkReadable(0, SegmentDescriptor.HEADER_LENGTH);
            return SegmentDescriptor.decode(start);
        } catch (IOException unreadable) {
            return null;
        } finally {
            file.unmap(start);
        }
    }

    private void checkHeader(Path path, JournalFile file, Header header) throws IOException {
        GrapeException problem = null;
        if (header.formatVersion() != SegmentDescriptor.FORMAT_VERSION) {
            problem = new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    "journal segment " + path + " has format version " + header.formatVersion()
                            + "; this version of Grape reads version " + SegmentDescriptor.FORMAT_VERSION);
        } else if (header.nodeId() != settings.nodeId() || header.pipelineId() != settings.pipelineId()) {
            problem = new GrapeException(
                    ErrorCode.DATA_OWNED_BY_OTHER_NODE,
                    "journal segment " + path + " belongs to pipeline " + header.pipelineId() + " of node "
                            + header.nodeId() + ", not to pipeline " + settings.pipelineId() + " of node "
                            + settings.nodeId());
        } else if (header.segmentLength() != settings.segmentBytes()) {
            problem = new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "journal.segmentBytes is " + settings.segmentBytes() + ", but the journal in "
                            + settings.directory() + " was created with " + header.segmentLength()
                            + ": set it to that value");
        }
        if (problem != null) {
            file.close();
            throw problem;
        }
    }

    /**
     * Classifies files that have no valid header. A file with frames has a corrupt header; one without was never
     * completed.
     */
    private void checkHeaderless(boolean repairHeaders) throws IOException {
        while (!headerless.isEmpty()) {
            Segment segment = headerless.getFirst();
            boolean blank = segment.unreadableEnd() == 0
                    && new UnsafeBuffer(segment.mapping()).getLong(SegmentDescriptor.MAGIC_OFFSET) == 0;
            if (live.isEmpty() && !blank) {
                throw corrupt(segment.path(), "has a corrupt header", null);
            }
            Header header = reconstructHeader(segment);
            if (header != null) {
                FaultException corruption = corrupt(
                        segment.path(),
                        "has a corrupt header at offset 0, but contains a batch of sequence " + header.sequence(),
                        null);
                if (!repairHeaders) {
                    throw corruption;
                }
                corruptions.add(corruption);
                segment.assign(header.sequence(), header.salt());
                live.add(new LiveSegment(segment, header));
            } else if (segment.unreadableEnd() > 0) {
                throw corrupt(segment.path(), "has an unreadable header", null);
            } else {
                segment.close();
                files.delete(segment.path());
            }
            headerless.removeFirst();
        }
    }

    /**
     * Reconstructs a header from the segment's frames, whose salt identifies a single sequence. Batches lost before
     * the first valid frame show up later as a gap in the ordinals. Returns null if no frame is found.
     */
    private @Nullable Header reconstructHeader(Segment segment) {
        for (long sequence : candidateSequences()) {
            int salt = SegmentDescriptor.saltOf(
                    sequence, SegmentDescriptor.journalSaltOf(live.getFirst().header()));
            FrameReader frames = new FrameReader(segment.mapping(), segment.length(), salt);
            int frame = frames.nextBatchHeader(SegmentDescriptor.HEADER_LENGTH);
            if (frame >= 0) {
                return new Header(
                        SegmentDescriptor.FORMAT_VERSION,
                        salt,
                        sequence,
                        settings.segmentBytes(),
                        settings.nodeId(),
                        settings.pipelineId(),
                        frames.ordinal(frame));
            }
        }
        return null;
    }

    private List<Long> candidateSequences() {
        List<Long> sequences = new ArrayList<>();
        if (live.isEmpty()) {
            return sequences;
        }
        long first = live.getFirst().header().sequence();
        long last = live.getLast().header().sequence();
        for (long sequence = Math.max(0, first - 1); sequence <= last + 1; sequence++) {
            long candidate = sequence;
            if (live.stream().noneMatch(liveSegment -> liveSegment.header().sequence() == candidate)) {
                sequences.add(sequence);
            }
        }
        return sequences;
    }

    private static int numberOf(Path path) {
        String name = String.valueOf(path.getFileName());
        String number = name.substring(0, name.length() - SegmentDescriptor.FILE_SUFFIX.length());
        try {
            return Integer.parseInt(number);
        } catch (NumberFormatException e) {
            throw corrupt(path, "does not have a valid segment file name", e);
        }
    }

    private static FaultException corrupt(Path path, String problem, @Nullable Throwable cause) {
        return FaultException.corrupt(
                "journal segment " + path + " " + problem
                        + ": restore this node's data from its peers or from a backup",
                cause);
    }
}
