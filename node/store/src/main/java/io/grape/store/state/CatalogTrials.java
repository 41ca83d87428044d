package io.grape.store.state;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.common.security.Principal;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.catalog.CollectionDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tries catalog changes before the log, because apply knows no callers, and makes room by removing anyone's dropped
 * collections. A trial sees only applied entries, so each scope has at most one change in flight. One thread calls
 * {@link #run}.
 */
public final class CatalogTrials {
    /** A proposal can be lost without notice. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    private static final Set<Operation> DROPS = Set.of(Operation.DROP_COLLECTION, Operation.PUBLISH_COLLECTION);

    private final Map<List<String>, InFlight> byScope = new ConcurrentHashMap<>();

    private record InFlight(long clientId, long sequence, long sinceNs) {}

    /**
     * Returns the dropped collections that must make room for a valid write. Remove them first.
     *
     * @param isDrained whether the whole log has been applied
     * @throws GrapeException with {@code COLLECTION_LIMIT} or {@code BACK_PRESSURE}
     */
    public List<? extends CollectionDescriptor> run(
            Principal caller, RequestView request, StateMachine state, boolean isDrained, long nowNs) {
        if (!CatalogHandler.OPERATIONS.contains(request.operation())
                || !(caller.isScoped() || DROPS.contains(request.operation()))) {
            return List.of();
        }
        byScope.values().removeIf(change -> isDrained && nowNs - change.sinceNs() > TIMEOUT_NS);
        if (byScope.containsKey(caller.shareHolder())) {
            throw BackPressure.CATALOG_CHANGE.error();
        }
        int otherChanges = byScope.size();
        var editor = new CatalogEditor(
                state.catalog(), state.catalogRevision() + 1, state.limits().maxCollections(), state.featureVersion());
        boolean isValid = tryEdit(request, editor);
        if (isValid && caller.isScoped()) {
            editor.fitShare(caller, otherChanges);
        } else if (isValid) {
            editor.makeRoom();
        }
        if (caller.isScoped()) {
            // Also an invalid change, which a later one could overtake and make valid.
            byScope.put(caller.shareHolder(), new InFlight(request.clientId(), request.sequence(), nowNs));
        }
        return editor.evicted();
    }

    private static boolean tryEdit(RequestView request, CatalogEditor editor) {
        try {
            CatalogHandler.decode(request).applyTo(editor);
            return true;
        } catch (RuntimeException _) {
            // Apply reports this, or the recorded outcome if the request is a retry.
            return false;
        }
    }

    void onApplied(RequestView request) {
        byScope.values()
                .removeIf(change -> change.clientId() == request.clientId() && change.sequence() == request.sequence());
    }
}
