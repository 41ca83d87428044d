package io.grape.engine.index;

import io.grape.codecs.FeatureVersion;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.LoggerFactory;

/**
 * The payload and sparse vector indexes of one store. They are derived from its rows in the background, and are
 * deleted and rebuilt after any failure. Thread-safe; readers never wait for indexing.
 */
public final class StoreIndex {
    /** For stores that keep no index. Its searchers read the rows. */
    public static final StoreIndex NONE = new StoreIndex(new BitmapCache(0), null, null);

    private final BitmapCache cache;
    private final @Nullable IndexTask task;
    private final @Nullable AutomaticIndexes automatic;
    private final VisibleRowCache visibleRows;
    private final ExpiredRowCache expiredRows = new ExpiredRowCache();
    private final PayloadEdits edits = new PayloadEdits();
    /** Identifies the store in the cache without keeping it reachable. */
    private final Object cacheKey = new Object();

    private boolean isScrubbingAutomatic;

    StoreIndex(BitmapCache cache, @Nullable IndexTask task, @Nullable AutomaticIndexes automatic) {
        this.cache = cache;
        this.task = task;
        this.automatic = automatic;
        this.visibleRows = new VisibleRowCache(cache);
    }

    /** Sets the schema whose indexes are built; nothing is built before. Does not block. Writer thread only. */
    public void define(CollectionSchema schema) {
        if (task != null) {
            task.define(schema);
        }
        if (automatic != null) {
            automatic.define(schema);
        }
    }

    /**
     * Reports that the revisions in a range of sequence numbers changed no vector, and only the given top-level members of
     * payloads. Until those rows are indexed again, this spares filters on other members from reading them. Writer thread only.
     */
    public void onPayloadsEdited(long afterSequence, long lastSequence, Set<String> members) {
        if (task != null) {
            edits.record(afterSequence, lastSequence, members);
        }
    }

    /** Returns the sorted paths of the fields that have an automatic index, which may still be incomplete. */
    public List<String> automaticPaths() {
        return automaticFields().stream()
                .map(field -> field.path().toString())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the list of automatic indexes for {@link #adoptAutomatic(byte[])}, or no bytes if there are none. */
    public byte[] encodeAutomatic() {
        return encode(automaticFields());
    }

    /** Like {@link #encodeAutomatic}, for the indexes that local filters have needed since the last call. */
    public byte[] drainAutomaticDemand() {
        return encode(automatic == null ? Set.of() : automatic.drainDemand());
    }

    private static byte[] encode(Set<FieldKey> fields) {
        return fields.isEmpty() ? new byte[0] : FieldListCodec.encode(fields);
    }

    /** Starts building the automatic indexes of another replica, up to this store's limit. Does no I/O. */
    public void adoptAutomatic(byte[] encoded) {
        withPeerFields(encoded, AutomaticIndexes::adopt);
    }

    /** Keeps or starts building the indexes in another replica's {@link #drainAutomaticDemand}. Does no I/O. */
    public void addAutomaticDemand(byte[] encoded) {
        withPeerFields(encoded, AutomaticIndexes::addDemand);
    }

    private void withPeerFields(byte[] encoded, BiConsumer<AutomaticIndexes, Collection<FieldKey>> action) {
        try {
            if (automatic != null) {
                action.accept(automatic, FieldListCodec.decode(encoded));
            }
        } catch (IOException ex) {
            // The list is only a hint, and a later release may send another format.
            LoggerFactory.getLogger(StoreIndex.class).debug("Automatic indexes of a peer were not adopted", ex);
        }
    }

    /** Starts building the automatic indexes of the store that this one will replace. Does no I/O. */
    public void adoptAutomatic(StoreIndex source) {
        if (automatic != null) {
            automatic.adopt(source.automaticFields());
        }
    }

    private Set<FieldKey> automaticFields() {
        return automatic == null ? Set.of() : automatic.fields();
    }

    /** Returns a searcher for a view of this index's store. The view must not move while the searcher is in use. */
    public PayloadSearcher searcher(StoreView view, CollectionSchema schema, WorkMeter meter) {
        return searcher(view, schema, FeatureVersion.LATEST, HiddenShards.NONE, meter);
    }

    /** Like the other overload, but filters mean what they do in a feature version, and the rows of hidden shards are left out. */
    public PayloadSearcher searcher(
            StoreView view, CollectionSchema schema, int featureVersion, HiddenShards hidden, WorkMeter meter) {
        VisibleRows visible = visibleRows(view, schema, hidden, meter);

        IndexSnapshot snapshot = task == null ? null : task.acquire(view.sequence());
        IndexView indexed = new IndexView(view, schema, featureVersion, meter, snapshot, cache, edits);
        return new PayloadSearcher(this, new PayloadSearcher.Source(cacheKey, snapshot, indexed), visible);
    }

    /** Returns the points that a request without shard keys sees in a view of this index's store. */
    public VisibleRows visibleRows(StoreView view, CollectionSchema schema, HiddenShards hidden, WorkMeter meter) {
        return new VisibleRows(
                view,
                schema.sharding() == Sharding.BY_KEY,
                hidden,
                null,
                new RoaringBitmap(),
                visibleRowCache(),
                meter);
    }

    /** Provides the store's rows by shard, so that hiding or showing a shard need not read the ids of the others. */
    public void setShardIndex(ShardRowIndex index) {
        visibleRowCache().setShardIndex(index);
    }

    /** Stores share {@link #NONE}, so it must remember nothing. */
    private VisibleRowCache visibleRowCache() {
        return task == null ? new VisibleRowCache(cache) : visibleRows;
    }

    ExpiredRowCache expiredRows() {
        return task == null ? new ExpiredRowCache() : expiredRows;
    }

    /** Returns the approximate number of rows that await indexing, which is 0 only if the indexes are up to date. */
    public long pendingRows() {
        return Math.max(
                task == null ? 0 : task.pendingRows(),
                automatic == null ? 0 : automatic.task().pendingRows());
    }

    /** Returns the number of rows read to build the indexes of the schema since their files were opened. May wait for a batch. */
    public long rowsRead() {
        return task == null ? 0 : task.rowsRead();
    }

    /** Returns whether the first attempt to open the indexes of the schema has yet to end. */
    public boolean isOpening() {
        return task != null && task.isOpening();
    }

    /** Returns whether the indexes of the schema have files. */
    public boolean exists() {
        return task != null && task.exists();
    }

    /**
     * Verifies about {@code maxBytes} more of the index files. An index that is damaged is rebuilt. Must always be called
     * from the same thread.
     *
     * @return the number of bytes verified, or 0 once at the end of each pass
     */
    public long scrub(long maxBytes) {
        long bytes = task == null || isScrubbingAutomatic ? 0 : task.scrub(maxBytes);
        if (bytes == 0 && automatic != null) {
            bytes = automatic.task().scrub(maxBytes);
            isScrubbingAutomatic = bytes > 0;
        }
        return bytes;
    }

    /** Saves the indexes of the schema and hard-links their files to where a store in the given directory expects them. */
    public void linkInto(Path storeDirectory) throws IOException {
        if (task != null) {
            task.linkInto(storeDirectory);
        }
    }

    /** Waits for the running batch, saves the index and closes its files. Call after the last write, before the store is closed. */
    public void close() {
        closeFiles(true);
    }

    /** Like {@link #close}, but for files that are about to be deleted. */
    public void discard() {
        closeFiles(false);
    }

    private void closeFiles(boolean save) {
        if (task != null) {
            task.close(save);
        }
        if (automatic != null) {
            automatic.close(save);
        }
    }

    /** Returns a snapshot for a view that began without one, if {@link IndexTask#awaitOpening} yields it. The caller releases it. */
    @Nullable
    IndexSnapshot acquireOnceOpen(IndexView view) {
        if (task == null) {
            return null;
        }
        task.awaitOpening(view.meter());
        return task.acquire(view.store().sequence());
    }

    @Nullable
    AutomaticIndexes automatic() {
        return automatic;
    }

    BitmapCache cache() {
        return cache;
    }

    void reportDamage(IndexSnapshot snapshot, IOException failure) {
        Objects.requireNonNull(task).reportDamage(snapshot, failure);
    }
}
