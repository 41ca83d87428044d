package io.grape.model.key;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.model.ModelException;
import java.util.List;
import java.util.function.Predicate;

/** The shard keys that a request reads or writes. Immutable. */
public sealed interface ShardKeySelector {
    /** Selects the given keys. */
    static ShardKeySelector of(ShardKey... keys) {
        return new Keys(List.of(keys));
    }

    /**
     * A read sees the points of all these keys, and a write is repeated under each.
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
    record WithFallback(ShardKey target, ShardKey fallback) implements ShardKeySelector {
        /**
         * Returns the key to use. The fallback is looked up only if the target does not exist.
         *
         * @throws ModelException with {@code UNKNOWN_SHARD_KEY} if neither exists
         */
        public ShardKey choose(Predicate<ShardKey> exists) {
            if (exists.test(target)) {
                return target;
            }
            if (exists.test(fallback)) {
                return fallback;
            }
            throw new ModelException(
                    ErrorCode.UNKNOWN_SHARD_KEY,
                    ErrorDetails.of(ErrorReason.NO_FALLBACK, target.toString()),
                    "Neither shard key " + target + " nor its fallback " + fallback + " exists; create one of them");
        }
    }
}
