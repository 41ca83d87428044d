package io.grape.store.state;

/** What becomes of the stores that leave a catalog. Thread: the apply agent's. */
public interface StoreDisposal {
    /** Closes each on the spot. */
    StoreDisposal AT_ONCE = CollectionStore::discard;

    /** Hears of a store that is still in the catalog, and is discarded next. */
    default void announce(CollectionStore store) {}

    /** Takes a store that has left the catalog. It refuses all use when this returns, and may be closed later. */
    void discard(CollectionStore store);
}
