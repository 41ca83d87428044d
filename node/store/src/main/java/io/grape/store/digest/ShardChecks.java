package io.grape.store.digest;

import io.grape.codecs.sbe.DigestResultDecoder;
import io.grape.store.state.Catalog;
import java.util.function.IntPredicate;

/** Hears the entries of a group that compare its replicas. Thread: the apply agent's. */
public interface ShardChecks {
    /** Compares nothing. */
    ShardChecks NONE = new ShardChecks() {
        @Override
        public void mark(long index, Catalog catalog, IntPredicate owns) {}

        @Override
        public void expect(DigestResultDecoder result) {}
    };

    /**
     * The rows are to be digested as they are now.
     *
     * @param owns which shards the group owns now
     */
    void mark(long index, Catalog catalog, IntPredicate owns);

    /** What the leader found; valid during the call. */
    void expect(DigestResultDecoder result);
}
