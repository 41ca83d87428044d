package io.grape.store.history;

import io.grape.platform.file.Directories;
import io.grape.platform.file.DurableFile;
import io.grape.vectors.PointStore;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segments that undo an unbroken range of one collection's writes. The range ends at or after the last compaction of its store, and
 * loses its oldest segment first. Confined to the thread of the {@link HistoryKeeper}, except for {@link #segments}.
 */
final class CollectionArchive {
    private static final Logger LOG = LoggerFactory.getLogger(CollectionArchive.class);

    /** Bounds the time for which the thread does nothing else. */
    private static final long MAX_STEP_BYTES = 32 << 20;

    private final Path directory;
    private final HistoryKeeper keeper;
    private volatile List<ArchiveSegment> segments = List.of();

    CollectionArchive(Path directory, HistoryKeeper keeper) {
        this.directory = directory;
        this.keeper = keeper;
    }

    /** Keeps the segments that fit a recovered store. A replay may order the rows of an entry differently, so they must not be ahead of it. */
    void recover(PointStore store) throws IOException {
        List<ArchiveSegment> found = new ArrayList<>();
        for (Path path : Directories.list(directory)) {
            try {
                ArchiveSegment segment = ArchiveSegment.load(path, keeper.disk());
                if (segment.afterSequence() >= store.sequence()) {
                    segment.delete();
                    continue;
                }
                if (segment.throughSequence() > store.sequence()) {
                    segment.truncate(store.sequence());
                }
                found.add(segment);
            } catch (IOException | VectorsException unusable) {
                LOG.warn(
                        "History discarded, because it is incomplete or damaged: directory={} error=\"{}\"",
                        path,
                        unusable.toString());
                Directories.deleteTree(path);
            }
        }
        found.sort(Comparator.comparingLong(ArchiveSegment::afterSequence));
        segments = List.copyOf(found);
        int unbroken = found.size();
        for (long needed = store.oldestSequence();
                unbroken > 0 && found.get(unbroken - 1).throughSequence() >= needed; ) {
            needed = found.get(--unbroken).afterSequence();
        }
        dropOldest(unbroken);
    }

    /** Returns the segments, oldest first. Thread-safe. */
    List<ArchiveSegment> segments() {
        return segments;
    }

    long bytes() {
        return segments.stream().mapToLong(ArchiveSegment::bytes).sum();
    }

    /**
     * Archives more of a store's writes, and returns the sequence number that it has reached.
     *
     * @param marks the collection's marks, of which at least one precedes {@code through}
     * @param from the sequence number to continue at if the segments so far have been dropped
     */
    long extend(PointStore store, long from, long through, List<Mark> marks) throws IOException {
        if (!segments.isEmpty() && segments.getLast().throughSequence() < from) {
            dropOldest(segments.size());
        }
        long reached = segments.isEmpty() ? from : segments.getLast().throughSequence();
        if (reached >= through) {
            return reached;
        }
        long nextSecond = marks.stream()
                .filter(mark -> mark.sequence >= reached)
                .findFirst()
                .orElse(marks.getLast())
                .second;
        if (segments.isEmpty() || isFull(segments.getLast(), nextSecond)) {
            ArchiveSegment next = ArchiveSegment.create(directory, reached, keeper.disk());
            segments = Stream.concat(segments.stream(), Stream.of(next)).toList();
        }
        ArchiveSegment last = segments.getLast();
        last.append(store, through, marks, Math.min(MAX_STEP_BYTES, keeper.segmentBytes()));
        return last.throughSequence();
    }

    /** A segment is dropped whole, so it should hold only a small part of the space and of the retention period. */
    private boolean isFull(ArchiveSegment segment, long second) {
        return segment.bytes() >= keeper.segmentBytes()
                || segment.lastSecond() / keeper.segmentSeconds() != second / keeper.segmentSeconds();
    }

    /** Drops the segments that only the times before a second need, and unmaps idle ones. */
    void expire(long second) throws IOException {
        dropOldest((int) segments.stream()
                .takeWhile(segment -> segment.lastSecond() < second)
                .count());
        segments.forEach(ArchiveSegment::unmapIfIdle);
    }

    void dropOldest(int count) throws IOException {
        List<ArchiveSegment> dropped = segments.subList(0, count);
        segments = List.copyOf(segments.subList(count, segments.size()));
        for (ArchiveSegment segment : dropped) {
            segment.delete();
        }
    }

    /** Durably deletes everything, including what earlier failures have left. */
    void erase() throws IOException {
        close();
        segments = List.of();
        if (Files.exists(directory)) {
            Directories.deleteTree(directory);
            // After a purge, a power failure must not bring it back.
            DurableFile.syncDirectory(Objects.requireNonNull(directory.getParent()));
        }
    }

    void close() {
        segments.forEach(ArchiveSegment::close);
    }
}
