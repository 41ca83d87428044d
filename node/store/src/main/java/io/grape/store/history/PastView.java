package io.grape.store.history;

import io.grape.engine.StorageColumns;
import io.grape.model.schema.VectorColumn;
import io.grape.vectors.RowArchive;
import io.grape.vectors.search.StoreView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** A collection's rows at an earlier time, which stay readable until this is closed. Not thread-safe. */
public final class PastView implements AutoCloseable {
    private final CollectionTimeline.State state;
    private final StoreView view;
    private final List<ArchiveSegment> segments = new ArrayList<>();
    private final List<RowArchive> archives = new ArrayList<>();

    PastView(CollectionTimeline.State state, StoreView view) {
        this.state = state;
        this.view = view;
    }

    /** Returns false if the segment has been dropped. */
    boolean add(ArchiveSegment segment) {
        RowArchive archive = segment.retain();
        if (archive != null) {
            segments.add(segment);
            archives.add(archive);
        }
        return archive != null;
    }

    /** Returns the shards that the group had. The rows may also belong to others. */
    public BitSet shards() {
        return state.shards();
    }

    /** Returns a vector of that time that has been dropped since, and which the rows therefore lack. */
    public Optional<VectorColumn> droppedVector() {
        return state.collection().schema().columns().stream()
                .filter(vector -> !view.columns().contains(StorageColumns.column(vector)))
                .findFirst();
    }

    /** Returns what the store still has of that time. */
    public StoreView view() {
        return view;
    }

    /** Returns the archives that complete the {@link #view} in {@code PastRows}. */
    public List<RowArchive> archives() {
        return archives;
    }

    @Override
    public void close() {
        view.close();
        segments.forEach(ArchiveSegment::release);
    }
}
