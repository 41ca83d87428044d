package io.grape.model.query;

import java.util.List;

/**
 * The vectors that a read returns.
 *
 * @param all whether every vector is returned
 * @param names the vectors to return otherwise
 */
public record VectorSelector(boolean all, List<String> names) {
    /** Selects every vector. */
    public static final VectorSelector ALL = new VectorSelector(true, List.of());
    /** Selects no vector. */
    public static final VectorSelector NONE = new VectorSelector(false, List.of());

    public VectorSelector {
        names = all ? List.of() : names.stream().distinct().toList();
    }
    /** Selects the named vectors. */
    public static VectorSelector of(String... names) {
        return new VectorSelector(false, List.of(names));
    }
    /** Returns whether the named vector is selected. */
    public boolean includes(String name) {
        return all || names.contains(name);
    }
}
