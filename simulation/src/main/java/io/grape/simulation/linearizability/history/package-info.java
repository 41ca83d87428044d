/**
 * Records client operations and their outcomes for the linearizability checker.
 *
 * <p>Each operation concerns one point. A batch is recorded as one operation per point, with the same timestamps and
 * version. A search is recorded as a read of each hit. An exact search whose {@code k} covers all points is also
 * recorded as a read of each point that it did not return.
 *
 * <p>Timestamps come from one monotonic clock that all recording threads share, in nanoseconds or simulator steps.
 * Operations with equal timestamps are concurrent. A call starts as {@link Outcome.Unknown}, which may take effect at
 * most once at any later time. It may then complete with a result, or with {@link Outcome.Failed} if it had no effect.
 */
@NullMarked
package io.grape.simulation.linearizability.history;

import org.jspecify.annotations.NullMarked;
