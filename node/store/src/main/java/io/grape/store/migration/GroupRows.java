package io.grape.store.migration;

import io.grape.store.storage.StagingStores;
import io.grape.store.catalog.Catalog;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/** Gives migration commands access to a group's points and deduplication state. Confined to the apply thread. */
public interface GroupRows {
    /** Returns the collections as of the last applied entry. */
    Catalog catalog();

    /** Returns the stores for migrations in progress. */
    StagingStores staging();

    /** Visits each client's encoded deduplication window, by ascending client id. */
    void forEachClient(ClientConsumer consumer);

    /**
     * Merges a deduplication window that arrived with a migrated shard. Local outcomes other than {@code NOT_OWNER}
     * take precedence.
     *
     * @param window the window encoded by the source group
     * @param index index of the entry being applied
     */
    void mergeClient(long clientId, ByteBuffer window, long index);

    /** Receives encoded deduplication windows. */
    @FunctionalInterface
    public interface ClientConsumer {
        /** Receives one client's window. The buffer is valid only during the call. */
        void accept(long clientId, DirectBuffer window, int length);
    }
}
