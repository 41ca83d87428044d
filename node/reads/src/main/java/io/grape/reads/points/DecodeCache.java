package io.grape.reads.points;

import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.rules.ValueRules;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the immutable values that a field of recent requests decoded to, because clients prepare their filters and
 * shard keys once and repeat them. A hit allocates nothing. Confined to the query thread.
 */
final class DecodeCache<T> {
    /** Limits the total of all entries. A decoded filter takes much more heap than its encoding. */
    static final int MAX_ENCODED_BYTES = 16 << 10;

    private final Map<UnsafeBuffer, T> values = new HashMap<>();
    private final Function<UnsafeBuffer, T> decoder;
    private int encodedBytes;

    DecodeCache(Function<UnsafeBuffer, T> decoder) {
        this.decoder = decoder;
    }

    static DecodeCache<StoredIds> ofShardKeys() {
        return new DecodeCache<>(
                key -> new StoredIds(ValueRules.check(ShardKey.fromBytes(key.byteArray(), 0, key.capacity()))));
    }

    /** Returns the value of a field, or null if it is empty. Throws what the decoder throws. */
    @Nullable
    T get(UnsafeBuffer field) {
        if (field.capacity() == 0) {
            return null;
        }
        T value = values.get(field);
        return value == null ? decode(field) : value;
    }

    private T decode(DirectBuffer field) {
        UnsafeBuffer copy = new UnsafeBuffer(new byte[field.capacity()]);
        copy.putBytes(0, field, 0, field.capacity());
        T value = decoder.apply(copy);
        if (copy.capacity() <= MAX_ENCODED_BYTES) {
            if (encodedBytes + copy.capacity() > MAX_ENCODED_BYTES) {
                values.clear();
                encodedBytes = 0;
            }
            values.put(copy, value);
            encodedBytes += copy.capacity();
        }
        return value;
    }
}
