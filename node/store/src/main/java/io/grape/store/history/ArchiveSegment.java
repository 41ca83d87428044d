package io.grape.store.history;

import io.grape.platform.file.Directories;
import io.grape.platform.file.DiskSpace;
import io.grape.platform.file.DurableFile;
import io.grape.vectors.PointStore;
import io.grape.vectors.RowArchive;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RowArchive} that is open only while it is in use, because a node may have thousands. Its directory is named after the start of its
 * range. The position in its manifest is the last second whose state needs it.
 *
 * <p>Any thread may retain and release it. The other methods are for the thread of the {@link HistoryKeeper}.
 */
final class ArchiveSegment {
    private static final String MANIFEST = "manifest";

    /** Directories and small files take space beyond their lengths. */
    private static final long OVERHEAD_BYTES = 16 << 10;

    /** Limits the syncs to 200 MB/s, which leaves the disk time for the journal. */
    private static final long PAUSE_PER_BYTE_NS = 5;

    /** Outlasts the pause between two pages of a reader, for which the ids would be sorted again. */
    private static final int MAX_IDLE_CHECKS = 60;

    private final Path directory;
    private final DiskSpace space;
    private volatile StoreManifest manifest;
    private long bytes;
    private @Nullable RowArchive archive;
    private int users;
    private int idleChecks;
    private boolean isClosed;

    private ArchiveSegment(Path directory, StoreManifest manifest, DiskSpace space) {
        this.directory = directory;
        this.space = space;
        this.manifest = manifest;
        this.bytes = measure(directory, manifest);
    }

    static ArchiveSegment create(Path parent, long afterSequence, DiskSpace space) throws IOException {
        Path directory = parent.resolve(Long.toString(afterSequence));
        Directories.deleteTree(directory);
        DurableFile.createDirectories(directory);
        return new ArchiveSegment(directory, RowArchive.emptyManifest(afterSequence), space);
    }

    static ArchiveSegment load(Path directory, DiskSpace space) throws IOException {
        Path file = directory.resolve(MANIFEST);
        return new ArchiveSegment(directory, StoreManifest.decode(Files.readAllBytes(file), file), space);
    }

    private static long measure(Path directory, StoreManifest manifest) {
        StoreImage image = new StoreImage(directory, manifest);
        return OVERHEAD_BYTES
                + IntStream.range(0, image.fileCount())
                        .mapToLong(image::fileBytes)
                        .sum();
    }

    /** Returns the sequence number of the earliest state that this segment restores. */
    long afterSequence() {
        return manifest.oldestSequence();
    }

    /** Returns the sequence number of the last write that it undoes. */
    long throughSequence() {
        return manifest.sequence();
    }

    long lastSecond() {
        return manifest.position();
    }

    long bytes() {
        return bytes;
    }

    /** Durably applies {@link RowArchive#append}. */
    void append(PointStore source, long through, List<Mark> marks, long maxBytes) throws IOException {
        RowArchive rows = Objects.requireNonNull(retain());
        try {
            rows.append(
                    source,
                    through,
                    marks.stream().mapToLong(mark -> mark.sequence).toArray(),
                    maxBytes);
            long reached = rows.manifest(0).sequence();
            StoreManifest next = rows.manifest(marks.stream()
                    .filter(mark -> mark.sequence < reached)
                    .mapToLong(mark -> mark.second)
                    .max()
                    .orElse(0));
            StoreImage synced = new StoreImage(directory, manifest);
            StoreImage image = new StoreImage(directory, next);
            image.syncIncrementally(synced, chunkBytes -> LockSupport.parkNanos(PAUSE_PER_BYTE_NS * chunkBytes));
            image.after(synced).sync();
            save(next);
        } finally {
            release();
        }
    }

    /** Durably forgets the writes after a sequence number. */
    void truncate(long sequence) throws IOException {
        try (RowArchive rows = RowArchive.open(directory, manifest, space)) {
            save(rows.manifestThrough(sequence, lastSecond()));
        }
    }

    private void save(StoreManifest next) throws IOException {
        DurableFile.replace(directory, MANIFEST, ByteBuffer.wrap(next.encode()));
        manifest = next;
        bytes = measure(directory, next);
    }

    /** Returns the rows, which stay readable until {@link #release}, or null if the segment is closed. */
    synchronized @Nullable RowArchive retain() {
        if (isClosed) {
            return null;
        }
        if (archive == null) {
            archive = RowArchive.open(directory, manifest, space);
        }
        users++;
        idleChecks = 0;
        return archive;
    }

    synchronized void release() {
        users--;
        if (isClosed) {
            unmapIfUnused();
        }
    }

    /** Call once a second. */
    synchronized void unmapIfIdle() {
        if (archive != null && ++idleChecks > MAX_IDLE_CHECKS) {
            unmapIfUnused();
        }
    }

    synchronized void unmapIfUnused() {
        if (archive != null && users == 0) {
            archive.close();
            archive = null;
        }
    }

    synchronized void close() {
        isClosed = true;
        unmapIfUnused();
    }

    void delete() throws IOException {
        close();
        Directories.deleteTree(directory);
    }
}
