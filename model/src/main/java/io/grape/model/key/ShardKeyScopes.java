package io.grape.model.key;

import io.grape.common.security.ShardKeyScope;
import io.grape.model.ModelException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Converts between shard keys and the limit that they put on a caller. */
public final class ShardKeyScopes {
    /** A read that names no key looks each one up. */
    public static final int MAX_KEYS = 256;

    private ShardKeyScopes() {}

    /** Returns the scope of the keys, or throws {@link ModelException} if there are none or too many. */
    public static ShardKeyScope of(List<ShardKey> keys) {
        if (keys.isEmpty() || keys.size() > MAX_KEYS) {
            throw ModelException.invalid("the list of shard keys has " + keys.size() + " entries, but needs 1 to "
                    + MAX_KEYS + "; omit it to allow all shard keys");
        }
        return new ShardKeyScope(
                keys.stream().map(ShardKeyScopes::encode).collect(Collectors.toSet()),
                keys.stream().map(ShardKey::toString).toList());
    }

    /** Returns whether the scope includes a key. */
    public static boolean includes(ShardKeyScope scope, ShardKey key) {
        return scope.encoded().contains(encode(key));
    }

    /** Returns the keys of a scope: numbers, then strings, each ascending. */
    public static List<ShardKey> keysOf(ShardKeyScope scope) {
        return scope.encoded().stream()
                .map(DirectBuffer::byteArray)
                .sorted(Arrays::compareUnsigned)
                .map(bytes -> ShardKey.fromBytes(bytes, 0, bytes.length))
                .toList();
    }

    private static DirectBuffer encode(ShardKey key) {
        return new UnsafeBuffer(key.toBytes());
    }
}
