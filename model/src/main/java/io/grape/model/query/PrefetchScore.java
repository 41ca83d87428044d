package io.grape.model.query;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How one prefetch ranked a point.
 *
 * @param score the score before the enclosing query replaced it; null if the prefetch orders or samples
 * @param prefetch like {@link Hit#prefetch}, for the prefetches of this one
 */
public record PrefetchScore(@Nullable Float score, List<Optional<PrefetchScore>> prefetch) {}
