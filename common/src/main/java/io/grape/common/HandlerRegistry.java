package io.grape.common;

import io.grape.codecs.Operation;
import io.grape.platform.HotPath;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Maps every operation of one {@linkplain Operation.Kind kind} to its handler.
 *
 * <p>Handlers hold flyweights and buffers, so each thread builds its own registry. An incomplete registry cannot be
 * built: a missing handler fails at startup rather than on the first request.
 *
 * @param <H> the handler interface for that kind
 */
public final class HandlerRegistry<H> {
    private final EnumMap<Operation, H> handlers;

    private HandlerRegistry(Map<Operation, H> handlers) {
        this.handlers = new EnumMap<>(handlers);
    }

    /** Returns a builder for the operations of one kind. */
    public static <H> Builder<H> builder(Operation.Kind kind) {
        return new Builder<>(kind);
    }

    /** Returns the handler of an operation, which must be of this registry's kind. */
    @HotPath
    public H get(Operation operation) {
        return Objects.requireNonNull(handlers.get(operation), "the operation is not of this registry's kind");
    }

    /**
     * Collects the handlers of a registry.
     *
     * @param <H> the handler interface
     */
    public static final class Builder<H> {
        private final Operation.Kind kind;
        private final Map<Operation, H> handlers = new EnumMap<>(Operation.class);

        private Builder(Operation.Kind kind) {
            this.kind = kind;
        }

        /** Registers the handler of an operation. */
        public Builder<H> add(Operation operation, H handler) {
            if (operation.kind() != kind) {
                throw new IllegalArgumentException(operation + " has kind " + operation.kind() + ", not " + kind);
            }
            if (handlers.putIfAbsent(operation, handler) != null) {
                throw new IllegalArgumentException(operation + " already has a handler");
            }
            return this;
        }

        /**
         * Returns the registry.
         *
         * @throws IllegalStateException if an operation of this kind has no handler
         */
        public HandlerRegistry<H> build() {
            for (Operation operation : Operation.values()) {
                if (operation.kind() == kind && !handlers.containsKey(operation)) {
                    throw new IllegalStateException("no handler is registered for " + kind + " operation " + operation);
                }
            }
            return new HandlerRegistry<>(handlers);
        }
    }
}
