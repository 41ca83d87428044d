package io.grape.common.security;

import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * The shard keys to which a caller is limited. Immutable.
 *
 * @param encoded the keys as a request carries them, so that a plain one is checked without decoding
 * @param names the keys as an error message shows them
 */
public record ShardKeyScope(Set<DirectBuffer> encoded, List<String> names) {
    /** Includes no key. */
    public static final ShardKeyScope NONE = new ShardKeyScope(Set.of(), List.of());

    /** Copies the collections. */
    public ShardKeyScope {
        encoded = Set.copyOf(encoded);
        names = List.copyOf(names);
    }
}
