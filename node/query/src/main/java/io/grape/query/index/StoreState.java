package io.grape.query.index;

import io.grape.vectors.PointStore;

/** Identifies the published contents of one store across a restart. */
record StoreState(long sequence, long rowCount, long stateHash) {
    /** Returns the state of a store that no other thread is writing. */
    static StoreState of(PointStore store) {
        return new StoreState(store.sequence(), store.rowCount(), store.stateHash());
    }
}
