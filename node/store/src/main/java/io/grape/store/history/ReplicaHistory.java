package io.grape.store.history;

import io.grape.common.security.Principal;
import io.grape.platform.HotPath;
import io.grape.platform.file.Directories;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PointStore;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of one replica. Its {@link Timeline} maps a time to a sequence number of a collection's store. The store can show that state
 * until it is compacted, and a {@link CollectionArchive} then keeps the rows that the compaction leaves out.
 *
 * <p>A replica has no history until {@link #open} is called. Thread-safe, unless a method says otherwise.
 */
public final class ReplicaHistory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHistory.class);
    private static final int MAX_CACHED_STATES = 16;

    private final Timeline timeline = new Timeline();
    private final Map<Integer, CollectionArchive> archives = new ConcurrentHashMap<>();

    /** Saves each page of a reader from reading all marks again. */
    private final Map<Lookup, CollectionTimeline.State> states = new ConcurrentHashMap<>();

    private volatile @Nullable Storage storage;
    private long savedMarks;

    /** The monitor of {@code marks} also guards the removal of saved marks from the timeline. */
    private record Storage(Path directory, HistoryKeeper keeper, TimelineFiles marks) {}

    private record Lookup(int collectionId, long second, Principal caller, long revision) {}

    /** Returns the record of changes. Apply thread only. */
    @HotPath
    public Timeline timeline() {
        return timeline;
    }

    /** Recovers the history up to the checkpoint that has been loaded. Call before the apply thread starts. */
    public void open(Path directory, HistoryKeeper keeper, long checkpointIndex, Catalog<Collection> collections) {
        TimelineFiles marks = new TimelineFiles(directory, keeper.segmentSeconds());
        try {
            boolean isOn = keeper.retentionSeconds() > 0;
            boolean isRecovered = isOn && Files.exists(directory) && marks.recover(checkpointIndex);
            if (!isRecovered) {
                Directories.deleteTree(directory);
                // Without a checkpoint, the log has every change.
                marks.restart(
                        checkpointIndex - 1,
                        checkpointIndex == 0 ? 0 : keeper.localClock().time() / 1000);
            }
            if (!isOn) {
                return;
            }
            if (isRecovered) {
                recoverArchives(directory, keeper, collections);
            } else if (checkpointIndex > 0) {
                // Otherwise a kill before the next checkpoint would lose the history from now on.
                marks.append(checkpointIndex, marks.lastSecond(), List.of());
            }
        } catch (IOException failure) {
            LOG.warn("History is off until a restart: directory={} error=\"{}\"", directory, failure.toString());
            return;
        }
        timeline.start(marks.lastSecond(), keeper.localClock());
        storage = new Storage(directory, keeper, marks);
        keeper.replicas().add(this);
    }

    private void recoverArchives(Path directory, HistoryKeeper keeper, Catalog<Collection> collections)
            throws IOException {
        for (Path path : Directories.list(directory, name -> name.matches("\\d{1,10}"))) {
            Collection collection = collections.byIdIncludingDropped(
                    Integer.parseInt(path.getFileName().toString()));
            CollectionArchive archive = new CollectionArchive(path, keeper);
            if (collection == null) {
                archive.erase();
            } else {
                archive.recover(MappedStore.of(collection.store()).points());
                archives.put(collection.id(), archive);
            }
        }
    }

    /** Returns the task that saves the marks up to a checkpoint, and must precede it. Apply thread only. */
    public Runnable capture(long index) {
        long markCount = timeline.seal();
        long second = timeline.second();
        return () -> {
            Storage open = storage;
            if (open != null) {
                synchronized (open.marks()) {
                    List<Mark> marks = new ArrayList<>();
                    for (; savedMarks < markCount; savedMarks++) {
                        marks.add(timeline.unsaved().remove());
                    }
                    open.marks().append(index, second, marks);
                }
            }
        };
    }

    /**
     * Archives the rows that a compaction is about to leave out. If that fails, the earlier history is discarded instead.
     *
     * @return completes when the store is no longer needed; cancel it if the compaction is aborted
     */
    public CompletableFuture<Boolean> archive(int collectionId, PointStore store, long throughSequence) {
        Storage open = storage;
        if (open == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        open.keeper().submit(() -> {
            List<Mark> marks = CollectionTimeline.afterLastStart(readMarks(open, collectionId));
            long from = Math.max(store.oldestSequence(), marks.isEmpty() ? throughSequence : marks.getFirst().sequence);
            new Archiving(open, archiveOf(open, collectionId), store, throughSequence, marks, done).continueAt(from);
        });
        return done;
    }

    /** Works in steps, so that the space is checked in between, and other replicas take turns. */
    private final class Archiving {
        private final Storage open;
        private final CollectionArchive archive;
        private final PointStore store;
        private final long through;
        private final List<Mark> marks;
        private final CompletableFuture<Boolean> done;

        Archiving(
                Storage open,
                CollectionArchive archive,
                PointStore store,
                long through,
                List<Mark> marks,
                CompletableFuture<Boolean> done) {
            this.open = open;
            this.archive = archive;
            this.store = store;
            this.through = through;
            this.marks = marks;
            this.done = done;
        }

        void continueAt(long from) throws IOException {
            boolean hasNextStep = false;
            try {
                if (done.isDone() || storage == null || !archives.containsValue(archive)) {
                    return;
                }
                long reached = step(from);
                open.keeper().makeRoom();
                hasNextStep = reached < through;
                if (hasNextStep) {
                    open.keeper().submit(() -> continueAt(reached));
                }
            } finally {
                if (!hasNextStep) {
                    archive.segments().forEach(ArchiveSegment::unmapIfUnused);
                    done.complete(true);
                }
            }
        }

        private long step(long from) throws IOException {
            try {
                if (!marks.isEmpty() && open.keeper().hasRoom()) {
                    return archive.extend(store, from, through, marks);
                }
            } catch (IOException | VectorsException failure) {
                if (failure instanceof VectorsException closed && closed.reason() == Reason.STORE_CLOSED) {
                    return through;
                }
                LOG.warn(
                        "History discarded, because it cannot be archived: directory={} error=\"{}\"",
                        store.directory(),
                        failure.toString());
            }
            archive.erase();
            return through;
        }
    }

    private CollectionArchive archiveOf(Storage open, int collectionId) {
        return archives.computeIfAbsent(
                collectionId, id -> new CollectionArchive(open.directory().resolve(id.toString()), open.keeper()));
    }

    /** Deletes the archive of a collection in the background. The result fails with an {@link IOException} if files remain. */
    public CompletableFuture<Boolean> erase(int collectionId) {
        Storage open = storage;
        if (open == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        open.keeper().submit(() -> {
            try {
                if (storage != null) {
                    archiveOf(open, collectionId).erase();
                    archives.remove(collectionId);
                }
                done.complete(true);
            } catch (IOException failure) {
                done.completeExceptionally(failure);
                throw failure;
            }
        });
        return done;
    }

    /** Erases the earlier definitions of some collections from the saved marks. Their index names and metadata may be deleted data too. */
    public void eraseDefinitions(IntPredicate isErased) throws IOException {
        Storage open = storage;
        if (open != null) {
            synchronized (open.marks()) {
                open.marks().eraseDefinitions(isErased);
            }
        }
    }

    /** Returns the ids of the collections that have an archive. */
    public Set<Integer> archivedCollections() {
        return Set.copyOf(archives.keySet());
    }

    private List<Mark> readMarks(Storage open, int collectionId) {
        synchronized (open.marks()) {
            List<Mark> marks = open.marks().read(collectionId);
            timeline.unsaved().stream()
                    .filter(mark -> mark.concerns(collectionId))
                    .forEach(marks::add);
            return marks;
        }
    }

    /** Returns the latest time whose state is final, in seconds since the epoch. */
    public long until() {
        return timeline.second();
    }

    /**
     * Returns the past that a caller may read, or null if history is off.
     *
     * @param shards the group's shards, read before this call
     */
    public @Nullable CollectionTimeline describe(Collection collection, BitSet shards, Principal caller) {
        Storage open = storage;
        return open == null
                ? null
                : timelineOf(open, collection, shards, caller)
                        .fromSequence(oldestSequence(collection))
                        .fromSecond(until() - open.keeper().retentionSeconds());
    }

    private CollectionTimeline timelineOf(Storage open, Collection collection, BitSet shards, Principal caller) {
        var present = new CollectionTimeline.State(
                collection.store().sequence(), shards, new CollectionDescriptor(collection.definition()));
        synchronized (open.marks()) {
            List<Mark> marks = readMarks(open, collection.id());
            return CollectionTimeline.of(marks, open.marks().since(), present).visibleTo(caller);
        }
    }

    private long oldestSequence(Collection collection) {
        long ofStore = MappedStore.of(collection.store()).points().oldestSequence();
        List<ArchiveSegment> segments = segmentsReaching(collection.id(), ofStore);
        return segments.isEmpty()
                ? ofStore
                : Math.min(ofStore, segments.getFirst().afterSequence());
    }

    private List<ArchiveSegment> segmentsReaching(int collectionId, long sequence) {
        CollectionArchive archive = archives.get(collectionId);
        List<ArchiveSegment> segments = archive == null ? List.of() : archive.segments();
        return segments.isEmpty() || segments.getLast().throughSequence() < sequence ? List.of() : segments;
    }

    /** Opens a collection's rows at a time, or returns null if this replica does not have them. The arguments are as for {@link #describe}. */
    public @Nullable PastView openAt(Collection collection, BitSet shards, Principal caller, long second) {
        Storage open = storage;
        if (open == null || second > until()) {
            return null;
        }
        Lookup lookup = new Lookup(collection.id(), second, caller, timeline.revision());
        CollectionTimeline.State state = states.get(lookup);
        if (state == null) {
            CollectionTimeline past = timelineOf(open, collection, shards, caller);
            if (second < past.from()) {
                return null;
            }
            state = past.at(second);
            if (states.size() >= MAX_CACHED_STATES) {
                states.clear();
            }
            states.put(lookup, state);
        }
        PointStore store = MappedStore.of(collection.store()).points();
        PastView view = new PastView(state, store.viewAt(state.sequence()));
        // The view must not have begun after a break.
        if (lookup.revision() == timeline.revision() && addArchives(view, collection.id(), store.oldestSequence())) {
            return view;
        }
        view.close();
        return null;
    }

    private boolean addArchives(PastView view, int collectionId, long oldestInStore) {
        long sequence = view.view().sequence();
        if (sequence >= oldestInStore) {
            return true;
        }
        List<ArchiveSegment> segments = segmentsReaching(collectionId, oldestInStore);
        try {
            return !segments.isEmpty()
                    && segments.getFirst().afterSequence() <= sequence
                    && segments.stream()
                            .filter(segment -> segment.throughSequence() > sequence)
                            .allMatch(view::add);
        } catch (VectorsException damage) {
            discardDamaged(collectionId, damage);
            return false;
        }
    }

    /** Deletes an archive that cannot be read, and waits for that, so that the range is then reported without it. */
    public void discardDamaged(int collectionId, RuntimeException damage) {
        LOG.warn(
                "History discarded, because it is damaged. Check the disk: collection={} error=\"{}\"",
                collectionId,
                damage.getMessage());
        erase(collectionId)
                .handle((done, failure) -> true)
                .completeOnTimeout(true, 10, TimeUnit.SECONDS)
                .join();
    }

    /** Removes what only the times before a second need. Keeper thread only. */
    void expire(long second) throws IOException {
        for (CollectionArchive archive : archives.values()) {
            archive.expire(second);
        }
        TimelineFiles marks = Objects.requireNonNull(storage).marks();
        synchronized (marks) {
            marks.dropBefore(second);
        }
    }

    /** Keeper thread only. */
    long removableBytes() {
        TimelineFiles marks = Objects.requireNonNull(storage).marks();
        synchronized (marks) {
            return marks.removableBytes()
                    + archives.values().stream()
                            .mapToLong(CollectionArchive::bytes)
                            .sum();
        }
    }

    void dropOldestMarks() {
        TimelineFiles marks = Objects.requireNonNull(storage).marks();
        synchronized (marks) {
            marks.dropOldest(1);
        }
    }

    List<CollectionArchive> archives() {
        return List.copyOf(archives.values());
    }

    /** Waits until the keeper no longer uses the files. */
    @Override
    public void close() {
        Storage open = storage;
        if (open != null) {
            CompletableFuture<Boolean> closed = new CompletableFuture<>();
            open.keeper().submit(() -> {
                open.keeper().replicas().remove(this);
                storage = null;
                archives.values().forEach(CollectionArchive::close);
                closed.complete(true);
            });
            closed.join();
        }
    }
}
