package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.vectors.RowLists;
import org.agrona.DirectBuffer;

/**
 * What the state machine, the request check and the queries need of a store of points.
 *
 * <p>{@link MappedStore} is the one that nodes use; the simulator has one in memory. Threads: {@link #upsert}, {@link #delete}
 * and {@link #close} are the apply agent's, the rest is for any.
 */
public interface CollectionStore extends AutoCloseable {
    /**
     * Says that the next upserts bring these vectors, in this order; a store may write them at once.
     *
     * @param vectors holds them one behind the other from {@code offset}
     */
    @HotPath
    default void announce(int count, DirectBuffer vectors, int offset) {}

    /**
     * Adds a point, or replaces the one with this id.
     *
     * @param vectors holds the components, little-endian float32, from {@code offset}
     */
    @HotPath
    void upsert(
            long idMost,
            long idLeast,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength);

    /**
     * Removes a point.
     *
     * @param version of the removal
     * @return whether there was such a point
     */
    @HotPath
    boolean delete(long idMost, long idLeast, long version);

    /** Returns OK if so many more points with so many bytes of payload in all would find room; else MEMORY_LIMIT or STORAGE_FULL. */
    @HotPath
    ErrorCode admission(long points, long payloadBytes);

    /**
     * Returns whether so many points should wait until what arrived is searched fast again. One thread, and only of points that are
     * written at once if they need not wait.
     */
    @HotPath
    default boolean mustWait(int points) {
        return false;
    }

    /**
     * Goes on making lists of rows by shard, for {@link StoreReader#rewindTo}; a store need not have any. One thread, always with the same shards.
     *
     * @param maxRows that are looked at
     * @param shards  how many there are
     */
    default void listRows(int maxRows, int shards, RowLists.ListOf shardOf) {}

    /** Returns the live points. */
    long size();

    /** Returns an order-free hash of the live (id, version, vector) triples, equal on replicas that hold the same points. */
    long stateHash();

    /** Returns a new searcher, for one thread. */
    StoreSearcher newSearcher();

    /** Returns a new reader, for one thread. */
    StoreReader newReader();

    /** Returns a new scanner by id, for one thread. A store that no query reaches need not have one. */
    default StoreScanner newScanner() {
        throw new IllegalStateException("this store cannot be read by id");
    }

    /** As {@link #close}, of a store whose files are not opened again. */
    default void discard() {
        close();
    }

    /** Gives up memory and files; later searches and look-ups are refused. */
    @Override
    void close();
}
