package io.grape.raft.journal;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.platform.file.DurableFile;
import io.grape.platform.file.IoErrors;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.identity.IncarnationTable;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.LangUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journals of a node, one per pipeline. Their directory names record the {@link PipelineLayout}.
 *
 * <pre>
 * *.journal               the only journal, if there are no data pipelines
 * pipelines-N/0 to N      the journals of a layout with N data pipelines
 * pipelines.tmp           an unfinished split
 * </pre>
 *
 * <p>A <i>split</i> copies every log into a larger layout and commits by renaming one directory. Layouts only grow, so
 * after a crash the largest one is current. Not thread-safe.
 */
public final class JournalSet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JournalSet.class);
    private static final String LAYOUT_PREFIX = "pipelines-";
    private static final String UNFINISHED = "pipelines.tmp";

    private final PipelineLayout layout;
    private final List<Journal> journals = new ArrayList<>();

    /** Supplies the configuration of each journal. */
    @FunctionalInterface
    public interface Configs {
        /** Returns the configuration of one pipeline's journal. */
        JournalConfig of(Path directory, PipelineLayout layout, int pipelineId);
    }

    private JournalSet(PipelineLayout layout) {
        this.layout = layout;
    }

    /**
     * Opens or creates the journals, and splits them if there are fewer than wanted. The split is left to a later
     * start if a journal is corrupt or the disk has no space for the copy.
     *
     * @param opener opens one journal for use by the node; called concurrently
     * @throws FaultException DATA_CORRUPT if a journal is missing, and as for {@link Journal#open(JournalConfig)}
     */
    public static JournalSet open(
            Path root, PipelineLayout wanted, Configs configs, Function<JournalConfig, Journal> opener) {
        try {
            DurableFile.createDirectories(root);
            delete(root.resolve(UNFINISHED));
            PipelineLayout stored = storedLayout(root);
            if (stored.count() < wanted.count()) {
                boolean isNew = stored.dataPipelines() == 0
                        && segments(root).isEmpty()
                        && SyncMark.read(root).isEmpty();
                JournalSet old = isNew ? new JournalSet(stored) : openAll(directories(root), configs, opener);
                boolean isKept = false;
                try {
                    isKept = !old.trySplit(root, wanted, configs);
                } finally {
                    if (!isKept) {
                        old.close();
                    }
                }
                if (isKept) {
                    return old;
                }
            }
            List<Path> current = directories(root);
            deleteSmallerLayouts(root);
            return openAll(current, configs, opener);
        } catch (IOException e) {
            throw FaultException.io("cannot open the journals in " + root + ": " + IoErrors.reason(e), e);
        }
    }

    /**
     * Returns the directories of the current journals, by pipeline. Modifies nothing.
     *
     * @throws FaultException DATA_CORRUPT if one of several journals is missing
     */
    public static List<Path> directories(Path root) throws IOException {
        PipelineLayout layout = storedLayout(root);
        if (layout.dataPipelines() == 0) {
            return List.of(root);
        }
        List<Path> directories = numbered(root.resolve(LAYOUT_PREFIX + layout.dataPipelines()), layout);
        for (Path directory : directories) {
            if (!Files.isDirectory(directory) || segments(directory).isEmpty()) {
                throw FaultException.corrupt(
                        "the journal " + directory + " is missing: restore it, or move the data directory aside and"
                                + " rebuild the node from its peers or a backup",
                        null);
            }
        }
        return directories;
    }

    /**
     * Returns the segment size in bytes of the journal in a directory, or 0 if it has no complete segment. The size is that of
     * the files, because their headers may be damaged. Modifies nothing.
     */
    public static long storedSegmentBytes(Path directory) {
        File[] files = directory.toFile().listFiles((_, name) -> name.endsWith(SegmentDescriptor.FILE_SUFFIX));
        return Stream.ofNullable(files)
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .filter(bytes -> Long.bitCount(bytes) == 1 && bytes <= JournalConfig.MAX_SEGMENT_BYTES)
                .max()
                .orElse(0);
    }

    /** Returns the directory of the journal that holds a group's log. Neither it nor the root need exist. */
    public static Path directoryOf(Path root, int groupId) throws IOException {
        PipelineLayout layout = Files.isDirectory(root) ? storedLayout(root) : new PipelineLayout(0);
        return layout.dataPipelines() == 0
                ? root
                : numbered(root.resolve(LAYOUT_PREFIX + layout.dataPipelines()), layout)
                        .get(layout.pipelineOf(groupId));
    }

    /** Returns the assignment of groups to journals. */
    public PipelineLayout layout() {
        return layout;
    }

    /** Returns the journals by pipeline. */
    public List<Journal> all() {
        return List.copyOf(journals);
    }

    /** Returns the sum of the journals' write positions. Thread-safe. */
    @HotPath
    public long writtenPosition() {
        long sum = 0;
        for (int i = 0; i < journals.size(); i++) {
            sum += journals.get(i).writtenPosition();
        }
        return sum;
    }

    /** Makes all preceding writes durable. No sync thread may be running. */
    public void sync() {
        journals.forEach(Journal::sync);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(journals);
    }

    /** Opens the journals in parallel, because each replays its segments or fills its first one. */
    private static JournalSet openAll(
            List<Path> directories, Configs configs, Function<JournalConfig, Journal> opener) {
        JournalSet set = new JournalSet(new PipelineLayout(directories.size() - 1));
        List<CompletableFuture<Journal>> opening = IntStream.range(0, directories.size())
                .mapToObj(id -> configs.of(directories.get(id), set.layout, id))
                .map(config -> CompletableFuture.supplyAsync(
                        () -> opener.apply(config), Thread.ofPlatform().name("grape-journal-open")::start))
                .toList();
        Throwable failure = null;
        for (CompletableFuture<Journal> journal : opening) {
            try {
                set.journals.add(journal.join());
            } catch (CompletionException e) {
                failure = failure == null ? e.getCause() : failure;
            }
        }
        if (failure != null) {
            CloseHelper.close(failure::addSuppressed, set);
            LangUtil.rethrowUnchecked(failure);
        }
        return set;
    }

    private boolean trySplit(Path root, PipelineLayout wanted, Configs configs) throws IOException {
        // A copy would hide that a group may have lost all of its records.
        if (journals.stream().anyMatch(journal -> !journal.corruptions().isEmpty())) {
            LOG.warn("Adding no pipelines while a journal is corrupt: directory={}", root);
            return false;
        }
        Path unfinished = root.resolve(UNFINISHED);
        DurableFile.createDirectories(unfinished);
        try (JournalSet target = openAll(numbered(unfinished, wanted), configs, Journal::open)) {
            for (Journal journal : journals) {
                for (GroupLog log : journal.groups()) {
                    copy(log, target.journals.get(wanted.pipelineOf(log.groupId())));
                }
            }
            target.sync();
        } catch (FaultException e) {
            delete(unfinished);
            if (journals.isEmpty() || (e.code() != ErrorCode.DISK_SPACE && e.code() != ErrorCode.STORAGE_FULL)) {
                throw e;
            }
            LOG.warn("Adding no pipelines until there is disk space for their journals: reason={}", e.getMessage());
            return false;
        }
        Files.move(unfinished, root.resolve(LAYOUT_PREFIX + wanted.dataPipelines()), StandardCopyOption.ATOMIC_MOVE);
        if (!journals.isEmpty()) {
            LOG.info("Journals split: directory={} from={} to={}", root, layout.count(), wanted.count());
        }
        return true;
    }

    /**
     * Durably copies one group's log into a new journal, for which the directory must be empty or absent.
     *
     * @param config the configuration of the journal that holds the log
     * @throws FaultException DISK_SPACE, STORAGE_FULL or IO_FAILURE if the copy cannot be written
     */
    public static void export(GroupLog log, JournalConfig config, Path directory) {
        try (Journal journal = Journal.open(relocate(config, directory))) {
            copy(log, journal);
        }
    }

    /** Returns the configuration for a copy of a journal. */
    static JournalConfig relocate(JournalConfig config, Path directory) {
        return JournalConfig.defaults(directory, config.nodeId(), config.pipelineId())
                .withSizes(config.segmentBytes(), config.maxBatchBytes(), config.maxEntryBytes())
                .withMinFreeAndSalt(config.minFreeBytes(), config.salt());
    }

    private static void copy(GroupLog source, Journal journal) {
        GroupLog target = journal.group(source.groupId());
        GroupState state = source.current();
        if (state.underRepair) {
            target.beginRepair(state.repairThrough);
        }
        target.hardState(state.term, state.votedFor, 0);
        target.compactTo(state.markIndex, state.markTerm);
        copyIncarnations(source.incarnations(), target);
        LogEntry entry = new LogEntry();
        for (long index = source.firstIndex(); index <= source.lastIndex(); index++) {
            source.read(index, entry);
            append(journal, target, source.termAt(index), entry.entryType(), entry.payload());
        }
        target.hardState(state.term, state.votedFor, state.commitIndex);
        flush(journal);
        if (!target.current().sameAs(state)) {
            throw new IllegalStateException("the copy of the log of group " + source.groupId() + " differs");
        }
    }

    static void copyIncarnations(IncarnationTable nodes, GroupLog target) {
        for (int slot = 0; slot < nodes.count(); slot++) {
            target.recordIncarnation(
                    nodes.nodeId(slot), nodes.storageId(slot), nodes.incarnation(slot), nodes.state(slot));
        }
    }

    /** Appends the next entry to a copy, after flushing the batch if it is full. */
    static void append(Journal journal, GroupLog target, long term, short entryType, DirectBuffer payload) {
        int length = payload.capacity();
        if (journal.remainingBatchBytes() < RecordDescriptor.align(RecordDescriptor.HEADER_LENGTH + length)) {
            flush(journal);
        }
        target.append(target.lastIndex() + 1, term, entryType, payload, 0, length);
    }

    /** Syncs each batch, so that recovery can tell later corruption of the copy from a torn write. */
    static void flush(Journal journal) {
        journal.flush();
        journal.sync();
    }

    private static PipelineLayout storedLayout(Path root) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return new PipelineLayout(files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(LAYOUT_PREFIX + "\\d{1,4}"))
                    .mapToInt(name -> Integer.parseInt(name.substring(LAYOUT_PREFIX.length())))
                    .max()
                    .orElse(0));
        }
    }

    private static void deleteSmallerLayouts(Path root) throws IOException {
        int current = storedLayout(root).dataPipelines();
        if (current == 0) {
            return;
        }
        // The rename must be durable first, even if an earlier process performed it.
        DurableFile.syncDirectory(root);
        for (Path segment : segments(root)) {
            Files.delete(segment);
        }
        Files.deleteIfExists(root.resolve(SyncMark.FILE));
        for (int smaller = 1; smaller < current; smaller++) {
            delete(root.resolve(LAYOUT_PREFIX + smaller));
        }
    }

    private static List<Path> numbered(Path parent, PipelineLayout layout) {
        return IntStream.range(0, layout.count())
                .mapToObj(id -> parent.resolve(Integer.toString(id)))
                .toList();
    }

    static List<Path> segments(Path directory) throws IOException {
        return new PlatformFiles().list(directory, SegmentDescriptor.FILE_SUFFIX);
    }

    private static void delete(Path directory) {
        IoUtil.delete(directory.toFile(), false);
    }
}
