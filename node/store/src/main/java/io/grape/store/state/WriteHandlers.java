package io.grape.store.state;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Passes each write of one replica to the handler of its operation.
 *
 * @param <S> the state machine on which the handlers work
 */
public final class WriteHandlers<S extends StateMachine> {
    private final S state;
    private final Map<Operation, WriteHandler<? super S>> validators = new EnumMap<>(Operation.class);
    private final Map<Operation, WriteHandler<? super S>> appliers = new EnumMap<>(Operation.class);

    /**
     * Creates the given handlers and those of the catalog, once for the ingress thread and once for the apply thread.
     *
     * @param reachesGroup whether writes with a routing are sent to this kind of group
     * @throws IllegalStateException if such a write has no handler
     */
    public WriteHandlers(
            S state, Predicate<Operation.Routing> reachesGroup, Map<Operation, Supplier<WriteHandler<S>>> handlers) {
        this.state = state;
        handlers.forEach(this::add);
        CatalogHandler.OPERATIONS.forEach(operation -> add(operation, CatalogHandler::new));
        for (Operation operation : Operation.values()) {
            if (operation.kind() == Operation.Kind.WRITE
                    && reachesGroup.test(operation.routing())
                    && !appliers.containsKey(operation)) {
                throw new IllegalStateException("no handler is registered for WRITE operation " + operation);
            }
        }
    }

    private void add(Operation operation, Supplier<? extends WriteHandler<? super S>> factory) {
        validators.put(operation, factory.get());
        appliers.put(operation, factory.get());
    }

    /** See {@link WriteHandler#validate}. Ingress thread only. */
    @HotPath
    public ErrorCode validate(RequestView request, NodeLimits limits) {
        return Objects.requireNonNull(validators.get(request.operation())).validate(request, state, limits);
    }

    /** See {@link WriteHandler#requiredVersion}. Ingress thread only. */
    @HotPath
    public int requiredVersion(RequestView request) {
        return Objects.requireNonNull(validators.get(request.operation())).requiredVersion(request);
    }

    @HotPath
    boolean isSliced(Operation operation) {
        return applier(operation).isSliced();
    }

    @HotPath
    void apply(RequestView request, long index, WriteDeduplicator outcome) {
        applier(request.operation()).apply(request, index, state, outcome);
    }

    @HotPath
    private WriteHandler<? super S> applier(Operation operation) {
        return Objects.requireNonNull(appliers.get(operation), "the log holds a write for another kind of group");
    }
}
