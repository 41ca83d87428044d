package io.grape.client.internal.call;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.key.StoredIds;
import io.grape.model.log.UpdateBatches;
import io.grape.model.rules.UpdateRules;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reduces the shard key selectors of a write to one key per operation, which is what a group accepts. Stateless. */
public final class KeyedWrites {
    /** All parts of a write are encoded at once, so a small request with many keys could otherwise exhaust a gateway's heap. */
    private static final long MAX_REPEATED_BYTES = 8 << 20;

    private KeyedWrites() {}

    /** Repeats each operation under each key that it lists. An operation without a selector gets the default, if any. */
    public static List<Update> perKey(List<? extends Update> operations, @Nullable ShardKeySelector defaultKeys) {
        List<Update> result = new ArrayList<>(operations.size());
        long repeatedBytes = 0;
        for (Update given : operations) {
            Update operation =
                    Updates.shardKeys(given) == null && defaultKeys != null ? given.shardKey(defaultKeys) : given;
            UpdateRules.check(operation);
            if (Updates.shardKeys(operation) instanceof ShardKeySelector.Keys listed) {
                if (listed.keys().size() > 1) {
                    repeatedBytes += (listed.keys().size() - 1L) * UpdateBatches.maxSize(Updates.unkeyed(operation));
                    checkRepeated(repeatedBytes);
                }
                listed.keys()
                        .forEach(key -> result.add(Updates.unkeyed(operation).shardKey(key)));
            } else {
                result.add(operation);
            }
        }
        return result;
    }

    private static void checkRepeated(long bytes) {
        if (bytes > MAX_REPEATED_BYTES) {
            throw new GrapeException(
                    ErrorCode.WRITE_TOO_EXPENSIVE,
                    "repeating the operations under their shard keys adds at least " + bytes
                            + " bytes, but the maximum is " + MAX_REPEATED_BYTES
                            + "; list fewer keys or points at once");
        }
    }

    static boolean hasFallback(List<Update> operations) {
        return operations.stream().map(Updates::shardKeys).anyMatch(ShardKeySelector.WithFallback.class::isInstance);
    }

    /** Chooses between each target and its fallback. A target is looked up once, so that its operations stay together. */
    static List<Update> resolveFallbacks(List<Update> operations, Predicate<ShardKey> exists) {
        Map<ShardKey, Boolean> known = new HashMap<>();
        List<Update> result = new ArrayList<>(operations.size());
        for (Update operation : operations) {
            if (Updates.shardKeys(operation) instanceof ShardKeySelector.WithFallback keys) {
                ShardKey chosen = keys.choose(key -> known.computeIfAbsent(key, exists::test));
                result.add(Updates.unkeyed(operation).shardKey(chosen));
            } else {
                result.add(operation);
            }
        }
        return result;
    }

    /** Returns an id that selects the shard of each listed point. An operation under a key always has at least one. */
    public static List<PointId> routingIds(Update operation) {
        List<PointId> ids = Updates.ids(operation);
        ShardKey key = Updates.onlyShardKey(operation);
        return key == null ? ids : Collections.nCopies(Math.max(1, ids.size()), new StoredIds(key).keyRecord());
    }
}
