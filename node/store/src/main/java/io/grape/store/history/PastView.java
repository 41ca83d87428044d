package io.grape.store.history;

import io.grape.vectors.RowArchive;
import io.grape.vectors.search.StoreView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** A collection's rows at an earlier time, which stay readable until this is closed. Not thread-safe. */
public final class PastView implements AutoCloseable {
    private final BitSet shards;
    private final StoreView view;
    private final List<ArchiveSegment> segments = new ArrayList<>();
    private final List<RowArchive> archives = new ArrayList<>();

    PastView(BitSet shards, StoreView view) {
        this.shards = shards;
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
        return shards;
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
