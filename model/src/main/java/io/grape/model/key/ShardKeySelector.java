package io.grape.model.key;

import java.util.List;

/** The shard keys that a request reads or writes. Immutable. */
public sealed interface ShardKeySelector {
    /** Selects the given keys. */
    static ShardKeySelector of(ShardKey... keys) {
        return new Keys(List.of(keys));
    }

    /**
     * A read sees the points of all these keys, and a write is repeated under each. Every key must exist.
     *
     * @param keys the keys; repetitions are dropped
     */
    record Keys(List<ShardKey> keys) implements ShardKeySelector {
        public Keys {
            keys = keys.stream().distinct().toList();
        }
    }

    /**
     * Selects the first of two keys that exists.
     *
     * @param target the preferred key
     * @param fallback the key to use if the target does not exist
     */
    record WithFallback(ShardKey target, ShardKey fallback) implements ShardKeySelector {}
}
