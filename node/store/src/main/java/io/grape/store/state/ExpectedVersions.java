package io.grape.store.state;

import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.platform.HotPath;
import io.grape.store.request.UpsertView;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Checks the expected versions of a conditional write. All conditions are evaluated against the state before the
 * batch, even if it lists a point twice.
 *
 * <p>Confined to the apply thread. Allocates only on a collection's first conditional write.
 */
final class ExpectedVersions implements AutoCloseable {
    private record Opened(CollectionStore store, StoreReader reader) {}

    private final Int2ObjectHashMap<Opened> readers = new Int2ObjectHashMap<>();
    private int point;
    private long version;

    /**
     * Returns whether all conditions of an upsert hold. If not, {@link #point} and {@link #version} describe the
     * mismatch.
     */
    @HotPath
    boolean hold(Collection collection, UpsertView upsert) {
        int count = upsert.count();
        for (int i = 0; i < count; i++) {
            long expected = upsert.expectedVersion(i);
            if (expected != UpsertView.ANY_VERSION
                    && !holds(collection, i, upsert.idMost(i), upsert.idLeast(i), expected)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether all conditions of a delete hold. If not, {@link #point} and {@link #version} describe the
     * mismatch.
     */
    @HotPath
    boolean hold(Collection collection, DeleteDecoder.PointsDecoder points) {
        for (int i = 0; points.hasNext(); i++) {
            points.next();
            long expected = points.expectedVersion();
            if (expected != UpsertView.ANY_VERSION
                    && !holds(collection, i, points.id().most(), points.id().least(), expected)) {
                return false;
            }
        }
        return true;
    }

    @HotPath
    private boolean holds(Collection collection, int at, long idMost, long idLeast, long expected) {
        StoreReader reader = reader(collection);
        point = at;
        version = reader.get(idMost, idLeast) ? reader.version() : UpsertView.ABSENT_VERSION;
        return version == expected;
    }

    @HotPath
    private StoreReader reader(Collection collection) {
        Opened opened = readers.get(collection.id());
        boolean current = opened != null && opened.store().equals(collection.store());
        return current ? opened.reader() : open(collection);
    }

    private StoreReader open(Collection collection) {
        forget(collection.id());
        StoreReader reader = collection.store().newReader();
        readers.put(collection.id(), new Opened(collection.store(), reader));
        return reader;
    }

    /** Releases the cached reader of a collection whose store is about to close. */
    void forget(int collectionId) {
        Opened opened = readers.remove(collectionId);
        if (opened != null) {
            opened.reader().close();
        }
    }

    /** Returns the position in the request of the first mismatched point. */
    int point() {
        return point;
    }

    /** Returns the version of the mismatched point, or {@link UpsertView#ABSENT_VERSION}. */
    long version() {
        return version;
    }

    @Override
    public void close() {
        readers.values().forEach(opened -> opened.reader().close());
        readers.clear();
    }
}
