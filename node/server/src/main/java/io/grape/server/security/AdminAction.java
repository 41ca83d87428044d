package io.grape.server.security;

import io.grape.codecs.Operation;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.PurgeRequest;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeDecoder;
import io.grape.codecs.sbe.ChangePinDecoder;
import io.grape.codecs.sbe.ChangePlacementDecoder;
import io.grape.codecs.sbe.CompactCollectionDecoder;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.JoinClusterDecoder;
import io.grape.codecs.sbe.MoveShardDecoder;
import io.grape.codecs.sbe.PinAction;
import io.grape.codecs.sbe.PublishCollectionDecoder;
import io.grape.codecs.sbe.RebalanceOperation;
import io.grape.codecs.sbe.RebalanceRequestDecoder;
import io.grape.codecs.sbe.RebuildCollectionDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.UndropCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.engine.trace.PlanText;
import io.grape.model.filter.Filter;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CollectionDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An administrative request or a delete by filter, as the audit log describes it. It includes no schemas, metadata or points.
 *
 * @param correlationId matches the reply
 * @param operation the request type
 * @param target what the request acts on
 * @param isPartial whether a successful reply leaves open if the action succeeds, as for each poll of a purge
 */
public record AdminAction(long correlationId, Operation operation, String target, boolean isPartial) {
    /** Creates an action whose reply is its outcome. */
    public AdminAction(long correlationId, Operation operation, String target) {
        this(correlationId, operation, target, false);
    }

    /** Returns whether requests of a type are administrative, which includes those of backups and restores. */
    @HotPath
    public static boolean covers(Operation operation) {
        return operation.role() == Role.ADMIN
                || operation.isExport()
                || operation == Operation.CHANGE_PIN
                || operation == Operation.IMPORT_ROWS;
    }

    /** Returns a copy whose text, which comes from the client, is bounded. */
    public AdminAction abbreviated() {
        return new AdminAction(correlationId, operation, AuditLog.abbreviate(target), isPartial);
    }

    /** Describes an administrative request, or returns null if it only asks for a status or plan. */
    public static @Nullable AdminAction of(RequestView request, Catalog<?> catalog) {
        String target = switch (request.operation()) {
            case PLACEMENT_QUERY -> null;
            case REBALANCE -> {
                RebalanceOperation step =
                        request.decode(new RebalanceRequestDecoder()).operation();
                yield step == RebalanceOperation.STATUS || step == RebalanceOperation.PLAN ? null : step.name();
            }
            case CREATE_COLLECTION ->
                request.decode(new CreateCollectionDecoder()).name();
            case UNDROP_COLLECTION ->
                collection(request, catalog) + " as "
                        + request.decode(new UndropCollectionDecoder()).name();
            case RENAME_COLLECTION ->
                collection(request, catalog) + " to "
                        + request.decode(new RenameCollectionDecoder()).name();
            case PUBLISH_COLLECTION ->
                collection(request, catalog) + " as "
                        + PublishRequest.of(request.decode(new PublishCollectionDecoder()))
                                .names()
                                .toList();
            case UPDATE_ALIASES -> request.decode(new UpdateAliasesDecoder()).actions();
            case COMPACT_COLLECTION ->
                collection(request, catalog) + ", run "
                        + Long.toHexString(
                                request.decode(new CompactCollectionDecoder()).requestId());
            case REBUILD_COLLECTION ->
                collection(request, catalog) + ", run "
                        + Long.toHexString(
                                request.decode(new RebuildCollectionDecoder()).requestId());
            case PURGE_COLLECTION -> {
                PurgeRequest purge = PurgeRequest.of(request);
                String name = purge.collectionId() == PurgeRequest.NO_COLLECTION
                        ? purge.name()
                        : collection(request, catalog);
                yield name + ", run " + Long.toHexString(purge.requestId());
            }
            case CHANGE_PIN -> {
                ChangePinDecoder change = request.decode(new ChangePinDecoder());
                yield change.action() == PinAction.HOLD ? "hold " + Long.toHexString(change.pinId()) : null;
            }
            case JOIN_CLUSTER -> request.decode(new JoinClusterDecoder()).endpoint();
            case CHANGE_NODE -> {
                ChangeNodeDecoder change = request.decode(new ChangeNodeDecoder());
                String endpoint = change.endpoint();
                yield endpoint.isEmpty()
                        ? "remove node " + change.nodeId() + (change.isForced() == BooleanType.TRUE ? " by force" : "")
                        : "add node " + change.nodeId() + " at " + endpoint;
            }
            case MOVE_SHARD -> {
                MoveShardDecoder move = request.decode(new MoveShardDecoder());
                yield "shard " + move.shard()
                        + (move.destination() < 0 ? ", abort" : " to group " + move.destination());
            }
            case CHANGE_PLACEMENT -> {
                ChangePlacementDecoder change = request.decode(new ChangePlacementDecoder());
                yield change.operation()
                        + (change.groupId() > 0 ? " group " + change.groupId() + " from" : "")
                        + (change.fromNodeId() < 0 ? "" : " node " + change.fromNodeId())
                        + (change.toNodeId() < 0 ? "" : " to node " + change.toNodeId());
            }
            default -> request.has(RequestField.COLLECTION_ID) ? collection(request, catalog) : "";
        };
        boolean isPartial = request.operation() == Operation.PURGE_COLLECTION
                && !PurgeRequest.of(request).isConfirmation();
        return target == null ? null : new AdminAction(request.correlationId(), request.operation(), target, isPartial);
    }

    /** Describes the operations that delete by a filter or a whole shard key, without values. Returns null if there are none. */
    public static @Nullable AdminAction ofDeletes(RequestView request, List<Update> operations, Catalog<?> catalog) {
        Map<String, List<Filter>> filtersByPart = new TreeMap<>();
        for (Update operation : operations) {
            Update update = Updates.unwrapped(operation);
            Filter filter = update instanceof Update.KeyChange ? Filter.all() : Updates.filter(update);
            String part = deletedPart(update);
            if (filter != null && part != null) {
                filtersByPart.computeIfAbsent(part, _ -> new ArrayList<>()).add(filter);
            }
        }
        if (filtersByPart.isEmpty()) {
            return null;
        }
        StringJoiner target = new StringJoiner("; ", collection(request, catalog) + ": ", "");
        filtersByPart.forEach((part, filters) -> target.add(part + PlanText.ofFilters(filters)));
        return new AdminAction(request.correlationId(), Operation.UPDATE, target.toString());
    }

    private static @Nullable String deletedPart(Update update) {
        return switch (update) {
            case Update.Delete _ -> "points";
            case Update.DeletePayload _, Update.ClearPayload _, Update.OverwritePayload _ -> "payloads";
            case Update.DeleteVectors _ -> "vectors";
            case Update.KeyChange.DELETE, Update.KeyChange.SHRINK -> "shard key";
            default -> null;
        };
    }

    /** Returns the name of the action in the log. */
    public String name() {
        return operation == Operation.UPDATE ? "DELETE_BY_FILTER" : operation.name();
    }

    /** Returns whether this is a further poll or batch of an action on the data groups. */
    public boolean continues(@Nullable AdminAction previous) {
        return previous != null
                && operation != Operation.UPDATE
                && (operation.routing() != Operation.Routing.METADATA || operation == Operation.PURGE_COLLECTION)
                && operation == previous.operation
                && isPartial == previous.isPartial
                && target.equals(previous.target);
    }

    private static String collection(RequestView request, Catalog<?> catalog) {
        CollectionDescriptor collection = catalog.byIdIncludingDropped(request.collectionId());
        return collection == null ? "collection id " + request.collectionId() : collection.name();
    }
}
