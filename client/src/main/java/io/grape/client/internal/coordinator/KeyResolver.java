package io.grape.client.internal.coordinator;

import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out which shard keys exist, and turns selectors into the lists of keys that stages need. Serves one call. */
final class KeyResolver {
    private static final int KEY_OVERHEAD_BYTES = 128;

    private final StageTransport transport;
    private final Map<ShardKeySelector, ShardKeySelector> resolved = new HashMap<>();

    KeyResolver(StageTransport transport) {
        this.transport = transport;
    }

    /** Replaces a selector with a fallback by one of its keys. The fallback's group is not needed if the target exists. */
    @Nullable
    ShardKeySelector resolve(@Nullable ShardKeySelector selector) {
        if (selector instanceof ShardKeySelector.WithFallback keys) {
            return resolved.computeIfAbsent(selector, absent -> ShardKeySelector.of(keys.choose(this::exists)));
        }
        return selector;
    }

    boolean exists(ShardKey key) {
        return existing(List.of(key)).contains(key);
    }

    /** Returns those of the keys that exist. */
    List<ShardKey> existing(List<ShardKey> keys) {
        return transport.send(new Stage.Keys(new ShardKeySelector.Keys(keys), 0), StageResult.Keys.class).stream()
                .flatMap(found -> found.keys().stream())
                .distinct()
                .toList();
    }

    /** Returns all keys: numbers, then strings, each ascending. */
    List<ShardKey> list() {
        TreeMap<byte[], ShardKey> keys = new TreeMap<>(Arrays::compareUnsigned);
        // All groups continue at the same prefix, so that a key is not missed if it moves between two pages.
        Optional<Long> from = Optional.of(0L);
        while (from.isPresent()) {
            List<StageResult.Keys> pages = transport.send(new Stage.Keys(null, from.get()), StageResult.Keys.class);
            long addedBytes = 0;
            for (StageResult.Keys page : pages) {
                for (ShardKey key : page.keys()) {
                    byte[] encoded = key.toBytes();
                    if (keys.put(encoded, key) == null) {
                        addedBytes += KEY_OVERHEAD_BYTES + 2L * encoded.length;
                    }
                }
            }
            transport.onAllocated(addedBytes);
            from = pages.stream()
                    .flatMap(page -> Stream.ofNullable(page.nextPrefix()))
                    .min(Long::compareUnsigned);
        }
        return List.copyOf(keys.values());
    }
}
