package io.grape.store.storage;

/** Closes stores that are removed from the catalog. Called on the apply thread. */
public interface StoreDisposal {
    /** Closes each store synchronously. */
    StoreDisposal IMMEDIATE = CollectionStore::discard;

    /** Called just before a store is removed from the catalog. */
    default void beforeDiscard(CollectionStore store) {}

    /** Takes ownership of a removed store. The store rejects all use once this returns, but may be closed later. */
    void discard(CollectionStore store);
}
