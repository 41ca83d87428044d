package io.grape.model.query;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hits that share a key.
 *
 * @param key a String or a Long; a BigInteger for an integer of 2^63 or more
 * @param hits the hits, best first
 * @param lookup the point whose id equals the key, if it was requested and exists
 */
public record HitGroup(Object key, List<Hit> hits, @Nullable Hit lookup) {
    public HitGroup {
        hits = List.copyOf(hits);
    }
}
