package io.grape.model.json;

import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.rules.ValueRules;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Qdrant's syntax of shard keys and their selectors: a key, an array of keys, or {@code {target, fallback}}. Invalid input
 * causes a {@link io.grape.model.ModelException}. Thread-safe.
 */
public final class ShardKeyCodec {
    private ShardKeyCodec() {}

    /** Encodes a key as a string or an unsigned number. */
    public static JsonNode encodeKey(ShardKey key) {
        return switch (key) {
            case ShardKey.Text text -> Trees.scalar(text.text());
            case ShardKey.Numeric numeric -> PointCodec.encodeId(PointId.of(numeric.number()));
        };
    }

    /** Encodes a selector. A single key needs no array. */
    public static JsonNode encodeSelector(ShardKeySelector selector) {
        return switch (selector) {
            case ShardKeySelector.Keys(List<ShardKey> keys) ->
                keys.size() == 1 ? encodeKey(keys.getFirst()) : Trees.array(keys, ShardKeyCodec::encodeKey);
            case ShardKeySelector.WithFallback(ShardKey target, ShardKey fallback) ->
                Trees.object("target", encodeKey(target)).set("fallback", encodeKey(fallback));
        };
    }

    /** Decodes a key. */
    public static ShardKey key(Input in) {
        if (in.node().isString()) {
            return ValueRules.check(ShardKey.of(in.string()));
        }
        String expected = "a string or an integer from 0 to 2^64-1";
        in.require(in.node().isIntegralNumber(), expected);
        BigInteger number = in.node().bigIntegerValue();
        in.require(number.signum() >= 0 && number.bitLength() <= Long.SIZE, expected);
        return ShardKey.of(number.longValue());
    }

    /** Decodes a selector, which must be present. */
    public static ShardKeySelector selector(Input in) {
        if (in.node().isObject()) {
            in.allowOnly("target", "fallback");
            return new ShardKeySelector.WithFallback(key(in.get("target")), key(in.get("fallback")));
        }
        return new ShardKeySelector.Keys(in.node().isArray() ? in.list(ShardKeyCodec::key) : List.of(key(in)));
    }
}
