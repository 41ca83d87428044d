package io.grape.store.state;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;

/**
 * Implements one {@linkplain Operation.Kind#WRITE write operation}. Handlers are registered in {@link WriteHandlers}.
 *
 * <p>Validation and apply run on different threads and on different instances. A handler may keep flyweights in
 * fields, but cannot pass state from one step to the other.
 *
 * @param <S> the state machine of the groups that accept the operation
 */
public interface WriteHandler<S extends StateMachine> {
    /**
     * Checks the values in a request, as one step of {@code WriteAdmission} on the leader's ingress thread. Leadership,
     * ownership, space and rates are other steps.
     *
     * @param state the group's state, which may change concurrently; must not be modified
     * @return {@code OK}, or the error to send to the client
     */
    ErrorCode validate(RequestView request, S state, NodeLimits limits);

    /**
     * Returns the {@link FeatureVersion} that the content of a request needs. Runs before {@link #validate}, on the same thread.
     *
     * @throws io.grape.codecs.GrapeException if the request cannot be decoded
     */
    default int requiredVersion(RequestView request) {
        return FeatureVersion.BASELINE;
    }

    /**
     * Applies a committed request on each replica's apply thread. Duplicates have already been filtered out.
     *
     * <p>The result must depend only on the request and the replicated state. Checks of that state must be repeated
     * here, because other entries may have been applied since validation.
     *
     * @param index the log index of the request
     * @param outcome records the result and replies; call exactly one of its {@code finish} methods, or
     *     {@link StateMachine#skipWrite} if the request cannot be decoded
     */
    void apply(RequestView request, long index, S state, WriteDeduplicator outcome);

    /** Returns whether {@link #apply} may leave the work and the outcome to {@link StateMachine#continueWith}. */
    default boolean isSliced() {
        return false;
    }
}
