package io.grape.store.digest;

import io.grape.codecs.sbe.DigestResultDecoder;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import java.util.function.IntPredicate;

/** Receives a group's consistency check entries as they are applied. Called on the apply thread. */
public interface ConsistencyCheckListener {
    /** Ignores all entries. */
    ConsistencyCheckListener NONE = new ConsistencyCheckListener() {
        @Override
        public void onMark(long index, Catalog<Collection> catalog, IntPredicate owns) {}

        @Override
        public void onLeaderResult(DigestResultDecoder result) {}
    };

    /**
     * Requests a digest of the rows as of this log index.
     *
     * @param owns tests whether the group currently owns a shard
     */
    void onMark(long index, Catalog<Collection> catalog, IntPredicate owns);

    /** Receives the leader's digests. The decoder is valid only during the call. */
    void onLeaderResult(DigestResultDecoder result);
}
