package io.grape.raft.journal;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.common.FaultException.Severity;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDirectory;
import io.grape.raft.journal.segment.SegmentPool;
import io.grape.raft.journal.segment.SegmentTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of one pipeline, shared by all of its Raft groups.
 *
 * <p>Methods must be called on the pipeline thread unless noted otherwise. {@link #sync} is called by one other
 * thread; {@link #writtenPosition} and {@link #syncedPosition} are thread-safe. Staging, flushing and reading do not
 * allocate in steady state.
 *
 * <p>Staged records are lost in a process crash. Flushed records survive a process crash. Records flushed before a
 * call to {@link #sync} also survive power loss once that call returns. Batches are recovered atomically.
 */
public final class Journal implements AutoCloseable {
    /**
     * How long surplus free segments are kept. Exceeds the checkpoint interval under any load that fills more than
     * four segments per interval.
     */
    private static final Duration IDLE_SEGMENT_RETENTION = Duration.ofSeconds(30);

    private final JournalConfig config;
    private final JournalWriter writer;
    private final SegmentPool pool;
    private final SegmentTable segments;
    private final JournalRecovery.Tail recovered;
    private final boolean isForRepair;
    private final Queue<JournalErasure> dueErasures = new ConcurrentLinkedQueue<>();
    private SyncMark.@Nullable Writer mark;

    private Journal(
            JournalConfig config,
            JournalWriter writer,
            SegmentPool pool,
            SegmentTable segments,
            JournalRecovery.Tail recovered,
            boolean isForRepair) {
        this.config = config;
        this.writer = writer;
        this.pool = pool;
        this.segments = segments;
        this.recovered = recovered;
        this.isForRepair = isForRepair;
    }

    /** Same as {@link #open(JournalConfig, FileOps)}, using the real file system. */
    public static Journal open(JournalConfig config) {
        return open(config, new PlatformFiles());
    }

    /**
     * Opens or creates a journal. Replays all records, truncates a torn tail and syncs the rest.
     *
     * @throws FaultException DATA_CORRUPT, with segment, offset and group, if possibly acknowledged data is corrupt;
     *     DISK_SPACE if there is no space for a segment; IO_FAILURE on other I/O errors
     * @throws io.grape.codecs.GrapeException DATA_OWNED_BY_OTHER_NODE, DATA_FORMAT_UNSUPPORTED or
     *     INVALID_CONFIGURATION
     */
    public static Journal open(JournalConfig config, FileOps files) {
        return open(config, files, 0);
    }

    /**
     * Same as {@link #open(JournalConfig, FileOps)}, for a journal that is known to have reached a position.
     *
     * @param syncedPosition if the journal ends earlier, it is corrupt and is not truncated; see {@link SyncMark}
     */
    public static Journal open(JournalConfig config, FileOps files, long syncedPosition) {
        return open(config, files, new OpenMode(false, false, syncedPosition, _ -> {}));
    }

    /**
     * Same as {@link #open(JournalConfig, FileOps)}, but tolerates corruption. For groups that have other replicas.
     * Corrupt data is left in place; every group that cannot be proven intact is put under repair (see
     * {@link GroupLog#isUnderRepair}) and recovers its entries from its peers.
     *
     * <p>A corrupt segment header is reconstructed from the segment's batches, provided that at least one header in
     * the journal is intact.
     *
     * @param syncedPosition see {@link #open(JournalConfig, FileOps, long)}
     * @param checkRepairable if the journal is corrupt, receives each log under repair before that state is recorded, and
     *     throws to leave the records as they are
     * @throws FaultException DATA_CORRUPT if a header cannot be reconstructed, a segment is missing, or an unreadable
     *     region follows the last batch, so that the extent of acknowledged data is unknown
     */
    public static Journal openForRepair(
            JournalConfig config, FileOps files, long syncedPosition, Consumer<GroupLog> checkRepairable) {
        return open(config, files, new OpenMode(true, false, syncedPosition, checkRepairable));
    }

    /**
     * Same as {@link #open(JournalConfig, FileOps)}, but prepares segments on the calling thread instead of a
     * background thread. For single-threaded callers such as the simulator.
     */
    public static Journal openThreadless(JournalConfig config, FileOps files) {
        return open(config, files, new OpenMode(false, true, 0, _ -> {}));
    }

    private record OpenMode(
            boolean tolerateCorruption,
            boolean isThreadless,
            long syncedPosition,
            Consumer<GroupLog> checkRepairable) {}

    private static Journal open(JournalConfig config, FileOps files, OpenMode mode) {
        SegmentPool.Settings settings = new SegmentPool.Settings(
                config.directory(),
                config.segmentBytes(),
                config.nodeId(),
                config.pipelineId(),
                config.minFreeBytes(),
                config.backEnd() == JournalBackEnd.MAPPED);
        SegmentDirectory directory = new SegmentDirectory(settings, files);
        try {
            directory.load(mode.tolerateCorruption(), mode.syncedPosition() > 0);
            return open(config, files, settings, directory, mode);
        } catch (IOException e) {
            closeOnFailure(directory, e);
            throw FaultException.io("cannot open the journal in " + config.directory() + ": " + e.getMessage(), e);
        } catch (RuntimeException e) {
            closeOnFailure(directory, e);
            throw e;
        }
    }

    private static Journal open(
            JournalConfig config,
            FileOps files,
            SegmentPool.Settings settings,
            SegmentDirectory directory,
            OpenMode mode)
            throws IOException {
        SegmentTable segments = new SegmentTable(config.segmentBytes());
        JournalWriter writer = new JournalWriter(config, segments);
        RecordReplay replay = new RecordReplay(writer);
        JournalRecovery.Tail tail = new JournalRecovery(config, directory, replay, mode.tolerateCorruption())
                .recover(mode.syncedPosition());
        for (GroupLog log : writer.groups()) {
            if (log.isUnderRepair() && !tail.corruptions().isEmpty()) {
                mode.checkRepairable().accept(log);
            }
        }
        SegmentPool pool = new SegmentPool(
                settings, files, directory.nextFileNumber(), () -> segments.offsetOf(writer.writtenPosition()));
        directory.free().forEach(pool::addLeftover);
        for (SegmentDirectory.LiveSegment liveSegment : directory.live()) {
            Segment segment = liveSegment.segment();
            Segment last = tail.segment();
            if (last != null && segment.sequence() <= last.sequence()) {
                requireNoGap(segments, segment);
                segments.add(segment);
            } else {
                pool.addTruncated(segment);
            }
        }
        replay.countLiveEntries();
        if (mode.isThreadless()) {
            pool.startThreadless();
        } else {
            pool.start(
                    Thread.ofPlatform()
                            .daemon()
                            .name("grape-journal-pool-" + config.pipelineId())
                            .factory(),
                    IDLE_SEGMENT_RETENTION);
        }
        Journal journal = new Journal(config, writer, pool, segments, tail, mode.tolerateCorruption());
        journal.start();
        return journal;
    }

    private static void requireNoGap(SegmentTable segments, Segment next) {
        long expected = segments.lastSequence() + 1;
        if (expected > 0 && next.sequence() != expected) {
            throw FaultException.corrupt(
                    "the journal segment with sequence " + expected + " is missing before " + next.path()
                            + ": restore this node's data from its peers or from a backup",
                    null);
        }
    }

    private void start() throws IOException {
        try {
            writer.start(pool, recovered);
            writer.sync();
        } catch (FaultException e) {
            pool.close();
            if (e.code() == ErrorCode.STORAGE_FULL) {
                throw new FaultException(
                        Severity.FAIL_NODE, ErrorCode.DISK_SPACE, "the node cannot start: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    /** Returns the log of a group, creating it on first use. */
    public GroupLog group(int groupId) {
        return writer.group(groupId);
    }

    /** Returns the logs of all groups that have records or have been requested. */
    public Iterable<GroupLog> groups() {
        return writer.groups();
    }

    /** Returns whether a flush would write anything. */
    @HotPath
    public boolean hasStaged() {
        return writer.frame().records() > 0;
    }

    /**
     * Returns whether the next flush starts a new segment. If the caller syncs first, the new segment proves that all
     * earlier ones were durable, so corruption in them is never mistaken for a torn write.
     */
    @HotPath
    public boolean willRollSegment() {
        return writer.willRollSegment();
    }

    /** Returns the bytes still available for entries in this batch, including record headers. */
    @HotPath
    public int remainingBatchBytes() {
        return writer.remainingEntryBytes();
    }

    /**
     * Writes the staged records of all groups as one batch, in a single write.
     *
     * @return the journal position after the batch; the batch is durable once {@link #syncedPosition} reaches it
     * @throws FaultException RETRY with STORAGE_FULL if the next segment cannot be created, in which case the records
     *     remain staged for a later flush; FAIL_NODE if this or an earlier I/O operation failed
     */
    @HotPath
    public long flush() {
        return writer.flush();
    }

    /**
     * Recycles segments that have no live entries, and copies entries of idle groups forward when they pin too many
     * segments. Call once per duty cycle. Each call does a bounded amount of work; the copies are written by the next
     * flush.
     *
     * @return the amount of work done
     */
    @HotPath
    public int maintain() {
        pool.retryIfThreadless();
        if (!dueErasures.isEmpty() && !hasStaged()) {
            dueErasures.remove().advance();
        }
        return writer.maintain();
    }

    /**
     * Returns the first index such that the entries from it through {@code to} span at most {@code journalBytes} of
     * the journal, counting interleaved records of other groups. May return a later index if entries were copied
     * forward.
     */
    public long firstWithin(GroupLog log, long journalBytes, long to) {
        return log.index().firstWithin(journalBytes, log.firstIndex(), to);
    }

    /**
     * Returns {@code OK} if new proposals may be accepted, or {@code STORAGE_FULL} if the disk has no space for the
     * next segment and the current one is half full. The remainder is reserved for hard states and in-flight entries.
     * The condition clears automatically when space is freed.
     */
    @HotPath
    public ErrorCode checkAdmission() {
        return pool.availability() == SegmentPool.Availability.DISK_FULL
                        && writer.remainingSegmentBytes() < config.segmentBytes() / 2
                ? ErrorCode.STORAGE_FULL
                : ErrorCode.OK;
    }

    /** Deletes all free segments but one in the background, including those freed before the next roll. Thread-safe. */
    public void releaseFreeSegments() {
        pool.releaseFreeSegments();
    }

    /** Returns whether a segment is available for the next roll. Thread-safe. */
    public SegmentPool.Availability segmentAvailability() {
        return pool.availability();
    }

    /** Creates an erasure of the entries written so far, which the caller must poll. Thread-safe. */
    public JournalErasure newErasure() {
        return new JournalErasure(writer, pool, dueErasures);
    }

    /** Creates a scrubber for a journal on the real file system. */
    public JournalScrubber newScrubber() {
        return new JournalScrubber(writer);
    }

    /** Returns the journal's counters. Thread-safe. */
    public Counters<JournalCounter> counters() {
        return writer.counters();
    }

    /** Returns the position after the last byte written. Thread-safe. */
    public long writtenPosition() {
        return writer.writtenPosition();
    }

    /** Returns the position before which every byte has been synced. Thread-safe. */
    public long syncedPosition() {
        return writer.syncedPosition();
    }

    /** Returns whether recycling waits for a sync. Thread-safe. */
    boolean needsSync() {
        return writer.needsSync();
    }

    /**
     * Makes all preceding writes durable. Called by a single thread other than the pipeline thread.
     *
     * @throws FaultException FAIL_NODE if the sync fails, after which the journal is permanently unusable
     */
    public void sync() {
        writer.sync();
        if (mark != null) {
            mark.write(writer.syncedPosition());
        }
    }

    /** Maintains a {@link SyncMark} from now on. Needs the real file system. Call before the sync thread starts. */
    public void keepSyncMark() {
        mark = new SyncMark.Writer(config.directory(), recovered.journalSalt());
        sync();
    }

    /**
     * Stages the state of every group, unless that would take much of the batch. If earlier records are damaged later,
     * these show that they did not hold the last entry of an idle group; see {@link JournalSalvage}.
     */
    public void restateGroups() {
        writer.restateGroups();
    }

    /** Syncs, and {@linkplain #restateGroups restates the groups} for a clean shutdown. No other thread may be running. */
    public void seal() {
        sync();
        if (!hasStaged()) {
            restateGroups();
            if (!willRollSegment()) {
                flush();
                // The mark stays behind this frame, whose loss is harmless.
                writer.sync();
            }
        }
    }

    /** Returns the configuration. */
    public JournalConfig config() {
        return config;
    }

    /** Returns the number of batches replayed when the journal was opened. */
    public long recoveredBatches() {
        return recovered.frames();
    }

    /**
     * Returns the bytes from the truncation point to the end of the segment if recovery truncated a torn tail,
     * otherwise 0.
     */
    public long tornBytes() {
        return recovered.tornBytes();
    }

    /**
     * Returns whether the journal was opened with {@link #openForRepair}, which implies that its groups have other
     * replicas.
     */
    public boolean isForRepair() {
        return isForRepair;
    }

    /** Returns the corruption found when the journal was opened for repair. */
    public List<FaultException> corruptions() {
        return List.copyOf(recovered.corruptions());
    }

    /**
     * Discards staged records and unmaps the segments. The sync thread must already have stopped, and the journal,
     * its logs and its entries must not be used afterwards. Does not sync; a clean shutdown flushes and syncs first.
     */
    @Override
    public void close() {
        try {
            pool.close();
            while (segments.lastSequence() >= segments.firstSequence()) {
                segments.removeFirst().close();
            }
            if (mark != null) {
                mark.close();
            }
        } catch (IOException e) {
            throw new FaultException(
                    Severity.RETRY, ErrorCode.IO_FAILURE, "cannot close the journal in " + config.directory(), e);
        }
    }

    private static void closeOnFailure(SegmentDirectory directory, Exception cause) {
        try {
            directory.close();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
