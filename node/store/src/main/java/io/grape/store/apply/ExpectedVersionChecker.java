package io.grape.store.apply;

import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.request.UpsertView;
import io.grape.vectors.query.StoreView;

/**
 * Checks the expected versions of a conditional write. All conditions are evaluated against the state before the
 * batch, even if it lists a point twice.
 *
 * <p>Confined to the apply thread. Allocation-free.
 */
final class ExpectedVersionChecker {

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
        StoreView view = collection.store().writerView();
        int row = view.find(idHigh, idLow);
        mismatchPosition = position;
        actualVersion = row != StoreView.NO_ROW ? view.version(row) : UpsertView.ABSENT_VERSION;
        return actualVersion == expected;
    }

    /** Returns the position in the request of the first mismatched point. */
    int mismatchPosition() {
        return mismatchPosition;
    }

    /** Returns the version of the mismatched point, or {@link UpsertView#ABSENT_VERSION}. */
    long actualVersion() {
        return actualVersion;
    }
}
