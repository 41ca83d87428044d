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
final class ExpectedVersionChecker implements AutoCloseable {
    private record CachedReader(CollectionStore store, StoreReader reader) {}

    private final Int2ObjectHashMap<CachedReader> readers = new Int2ObjectHashMap<>();
    private int mismatchPosition;
    private long actualVersion;

    /**
     * Returns whether all conditions of an upsert hold. If not, {@link #mismatchPosition} and {@link #actualVersion}
     * describe the mismatch.
     */
    @HotPath
    boolean allMatch(Collection collection, UpsertView upsert) {
        int count = upsert.count();
        for (int i = 0; i < count; i++) {
            long expected = upsert.expectedVersion(i);
            if (expected != UpsertView.ANY_VERSION
                    && !matches(collection, i, upsert.idHigh(i), upsert.idLow(i), expected)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether all conditions of a delete hold. If not, {@link #mismatchPosition} and {@link #actualVersion}
     * describe the mismatch.
     */
    @HotPath
    boolean allMatch(Collection collection, DeleteDecoder.PointsDecoder points) {
        for (int i = 0; points.hasNext(); i++) {
            points.next();
            long expected = points.expectedVersion();
            if (expected != UpsertView.ANY_VERSION
                    && !matches(collection, i, points.id().high(), points.id().low(), expected)) {
                return false;
            }
        }
        return true;
    }

    @HotPath
    private boolean matches(Collection collection, int position, long idHigh, long idLow, long expected) {
        StoreReader reader = reader(collection);
        mismatchPosition = position;
        actualVersion = reader.get(idHigh, idLow) ? reader.version() : UpsertView.ABSENT_VERSION;
        return actualVersion == expected;
    }

    @HotPath
    private StoreReader reader(Collection collection) {
        CachedReader cached = readers.get(collection.id());
        boolean current = cached != null && cached.store().equals(collection.store());
        return current ? cached.reader() : open(collection);
    }

    private StoreReader open(Collection collection) {
        closeReader(collection.id());
        StoreReader reader = collection.store().newReader();
        readers.put(collection.id(), new CachedReader(collection.store(), reader));
        return reader;
    }

    /** Releases the cached reader of a collection whose store is about to close. */
    void closeReader(int collectionId) {
        CachedReader cached = readers.remove(collectionId);
        if (cached != null) {
            cached.reader().close();
        }
    }

    /** Returns the position in the request of the first mismatched point. */
    int mismatchPosition() {
        return mismatchPosition;
    }

    /** Returns the version of the mismatched point, or {@link UpsertView#ABSENT_VERSION}. */
    long actualVersion() {
        return actualVersion;
    }

    @Override
    public void close() {
        readers.values().forEach(cached -> cached.reader().close());
        readers.clear();
    }
}
