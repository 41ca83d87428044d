package io.grape.store.history;

import io.grape.platform.Checksums;
import io.grape.platform.file.Directories;
import io.grape.platform.file.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The saved marks of a replica. A frame with the new marks is synced before each checkpoint, and a restart gets the later ones by replaying
 * the log. A missing mark would give a wrong state, so damage discards its file and all earlier ones. Not thread-safe.
 *
 * <pre>
 * File INDEX-SECOND.marks, named after the log index and the group's clock before its first frame. Frame v1, little-endian
 * offset  size  field
 *      0     4  length of the frame
 *      4     4  format version, 1
 *      8    16  log index and clock at the checkpoint
 *     24     *  per mark: collection id (4), kind (1), second, sequence, written and deleted points (8 each), length (4), data
 *      +     4  CRC32C of all preceding bytes
 * </pre>
 */
final class TimelineFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineFiles.class);
    private static final Pattern NAME = Pattern.compile("(-?\\d{1,18})-(\\d{1,18})\\.marks");
    private static final int FORMAT_VERSION = 1;
    private static final int HEADER_BYTES = 24;
    private static final long MAX_FILE_BYTES = 4 << 20;

    private final Path directory;
    private final long fileSeconds;
    private final List<File> files = new ArrayList<>();
    private Position end = new Position(0, 0);

    private record Position(long index, long second) {}

    private record File(Path path, Position start, long bytes) {}

    private record Frame(Position position, ByteBuffer marks, int endOffset) {
        List<Mark> decodeMarks() {
            List<Mark> decoded = new ArrayList<>();
            while (marks.hasRemaining()) {
                decoded.add(Mark.decode(marks));
            }
            return decoded;
        }
    }

    /** @param fileSeconds how long a file is appended to, which delays its removal by as much */
    TimelineFiles(Path directory, long fileSeconds) {
        this.directory = directory;
        this.fileSeconds = fileSeconds;
    }

    /** Discards the frames after a checkpoint's, and returns whether that exists. */
    boolean recover(long checkpointIndex) throws IOException {
        for (Path path : Directories.list(directory)) {
            Matcher name = NAME.matcher(path.getFileName().toString());
            if (name.matches()) {
                var start = new Position(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
                if (start.index() < checkpointIndex) {
                    files.add(new File(path, start, Files.size(path)));
                } else {
                    Files.delete(path);
                }
            }
        }
        if (files.isEmpty()) {
            return false;
        }
        files.sort(Comparator.comparingLong(file -> file.start().index()));
        File last = files.getLast();
        for (Frame frame : intactFrames(last)) {
            if (frame.position().index() == checkpointIndex) {
                try (FileChannel channel = FileChannel.open(last.path(), StandardOpenOption.WRITE)) {
                    channel.truncate(frame.endOffset());
                }
                files.set(files.size() - 1, new File(last.path(), last.start(), frame.endOffset()));
                end = frame.position();
                return true;
            }
        }
        return false;
    }

    /** Discards all files. The marks that follow are complete for the times after {@code second}. */
    void restart(long index, long second) {
        end = new Position(index, second);
        dropOldest(files.size());
    }

    /** Durably adds the marks up to a checkpoint. If that fails, history starts again from there. */
    void append(long index, long second, List<Mark> marks) {
        if (index == end.index()) {
            return;
        }
        byte[] frame = encode(new Position(index, second), marks);
        boolean isNewFile = files.isEmpty()
                || files.getLast().bytes() >= MAX_FILE_BYTES
                || end.second() - files.getLast().start().second() >= fileSeconds;
        if (isNewFile) {
            files.add(new File(directory.resolve(end.index() + "-" + end.second() + ".marks"), end, 0));
        }
        File last = files.getLast();
        try {
            DurableFile.createDirectories(directory);
            Files.write(last.path(), frame, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            DurableFile.sync(last.path());
            if (isNewFile) {
                DurableFile.syncDirectory(directory);
            }
            files.set(files.size() - 1, new File(last.path(), last.start(), last.bytes() + frame.length));
            end = new Position(index, second);
        } catch (IOException failure) {
            LOG.warn(
                    "History discarded, because it cannot be saved: file={} error=\"{}\"",
                    last.path(),
                    failure.toString());
            restart(index, second);
        }
    }

    private static byte[] encode(Position position, List<Mark> marks) {
        int length = HEADER_BYTES + marks.stream().mapToInt(Mark::encodedLength).sum() + Integer.BYTES;
        ByteBuffer frame = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        frame.putInt(length).putInt(FORMAT_VERSION).putLong(position.index()).putLong(position.second());
        marks.forEach(mark -> mark.encode(frame));
        return Checksums.putTrailer(frame).array();
    }

    /** Durably replaces each earlier definition of some collections by a break. */
    void eraseDefinitions(IntPredicate isErased) throws IOException {
        Predicate<Mark> hasDefinition = mark -> mark.kind == Mark.Kind.DEFINITION && isErased.test(mark.collectionId);
        for (int i = 0; i < files.size(); i++) {
            File file = files.get(i);
            List<Frame> frames = intactFrames(file);
            // A damaged rest may hold a definition too. Without it, the next read still finds the file incomplete.
            boolean isChanged = frames.isEmpty() || frames.getLast().endOffset() != file.bytes();
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            for (Frame frame : frames) {
                List<Mark> marks = frame.decodeMarks();
                isChanged |= marks.stream().anyMatch(hasDefinition);
                marks.replaceAll(mark ->
                        hasDefinition.test(mark) ? new Mark(mark.collectionId, Mark.Kind.BREAK, mark.second, 0) : mark);
                content.writeBytes(encode(frame.position(), marks));
            }
            if (isChanged) {
                DurableFile.replace(
                        directory, file.path().getFileName().toString(), ByteBuffer.wrap(content.toByteArray()));
                files.set(i, new File(file.path(), file.start(), content.size()));
            }
        }
    }

    /** Returns the marks that concern a collection, oldest first. Call {@link #since} afterwards. */
    List<Mark> read(int collectionId) {
        List<Mark> marks = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            List<Frame> frames = intactFrames(files.get(i));
            if (frames.isEmpty() || !frames.getLast().position().equals(endOf(i))) {
                LOG.warn(
                        "History discarded, because a file is damaged. Check the disk: file={}",
                        files.get(i).path());
                dropOldest(i + 1);
                return read(collectionId);
            }
            frames.stream()
                    .flatMap(frame -> frame.decodeMarks().stream())
                    .filter(mark -> mark.concerns(collectionId))
                    .forEach(marks::add);
        }
        return marks;
    }

    private Position endOf(int file) {
        return file + 1 < files.size() ? files.get(file + 1).start() : end;
    }

    /** Returns the frames up to the first that is torn, damaged or unreadable. */
    private static List<Frame> intactFrames(File file) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(file.path())).order(ByteOrder.LITTLE_ENDIAN);
        } catch (IOException unreadable) {
            return List.of();
        }
        List<Frame> frames = new ArrayList<>();
        for (int offset = 0;
                bytes.limit() - offset > HEADER_BYTES;
                offset = frames.getLast().endOffset()) {
            int length = bytes.getInt(offset);
            if (length < HEADER_BYTES + Integer.BYTES || length > bytes.limit() - offset) {
                break;
            }
            ByteBuffer frame = bytes.slice(offset, length).order(ByteOrder.LITTLE_ENDIAN);
            if (!Checksums.hasValidTrailer(frame) || frame.getInt(Integer.BYTES) != FORMAT_VERSION) {
                break;
            }
            var position = new Position(frame.getLong(8), frame.getLong(16));
            frames.add(
                    new Frame(position, frame.limit(length - Integer.BYTES).position(HEADER_BYTES), offset + length));
        }
        return frames;
    }

    /** Returns the second after which no mark is missing. */
    long since() {
        return (files.isEmpty() ? end : files.getFirst().start()).second();
    }

    /** Returns the group's clock at the last frame. */
    long lastSecond() {
        return end.second();
    }

    /** Returns the size of all files but the last, which a restart needs. */
    long removableBytes() {
        return files.stream()
                .limit(Math.max(0, files.size() - 1))
                .mapToLong(File::bytes)
                .sum();
    }

    /** Deletes the files with no mark from a second on, except the last. */
    void dropBefore(long second) {
        while (files.size() > 1 && endOf(0).second() < second) {
            dropOldest(1);
        }
    }

    /** Deletes the oldest files. One that remains is harmless, because it either continues the others or is found not to. */
    void dropOldest(int count) {
        for (File file : files.subList(0, count)) {
            try {
                Files.deleteIfExists(file.path());
            } catch (IOException failure) {
                LOG.warn("Cannot delete old history: file={} error=\"{}\"", file.path(), failure.toString());
            }
        }
        files.subList(0, count).clear();
    }
}
