package io.grape.store.index;

import io.grape.model.schema.CollectionSchema;
import io.grape.vectors.query.StoreView;
import io.grape.vectors.query.WorkMeter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The payload and sparse vector indexes of one store. They are derived from its rows in the background, and are
 * deleted and rebuilt after any failure. Thread-safe; readers never wait for indexing.
 */
public final class StoreIndex {
    /** For stores that keep no index. Its searchers read the rows. */
    public static final StoreIndex NONE = new StoreIndex(new BitmapCache(0), null);

    private final BitmapCache cache;
    private final @Nullable IndexTask task;
    private final Object cacheKey = new Object();

    StoreIndex(BitmapCache cache, @Nullable IndexTask task) {
        this.cache = cache;
        this.task = task;
    }

    /** Sets the schema whose indexes are built; nothing is built before. Does not block. Writer thread only. */
    public void define(CollectionSchema schema) {
        if (task != null) {
            task.define(schema);
        }
    }

    /** Returns a searcher for a view of this index's store. The view must not move while the searcher is in use. */
    public PayloadSearcher searcher(StoreView view, CollectionSchema schema, WorkMeter meter) {
        IndexSnapshot snapshot = task == null ? null : task.acquire(view.sequence());
        return new PayloadSearcher(this, snapshot, new IndexView(view, schema, meter, snapshot, cache));
    }

    /** Returns the approximate number of rows that await indexing, which is 0 only if the indexes are up to date. */
    public long pendingRows() {
        return task == null ? 0 : task.pendingRows();
    }

    /** Returns whether there are index files. */
    public boolean exists() {
        return task != null && task.exists();
    }

    /** Saves the index, if any, and hard-links its files to where a store in the given directory expects them. */
    public void linkInto(Path storeDirectory) throws IOException {
        if (task != null) {
            task.linkInto(storeDirectory);
        }
    }

    /** Waits for the running batch, saves the index and closes its files. Call after the last write, before the store is closed. */
    public void close() {
        if (task != null) {
            task.close(true);
        }
    }

    /** Like {@link #close}, but for files that are about to be deleted. */
    public void discard() {
        if (task != null) {
            task.close(false);
        }
    }

    BitmapCache cache() {
        return cache;
    }

    Object cacheKey() {
        return cacheKey;
    }

    void reportDamage(IndexSnapshot snapshot, IOException failure) {
        Objects.requireNonNull(task).reportDamage(snapshot, failure);
    }
}
