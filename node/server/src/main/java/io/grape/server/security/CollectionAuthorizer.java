package io.grape.server.security;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.AlterCollectionDecoder;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PublishCollectionDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.UndropCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.common.security.Token;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.Names;
import io.grape.model.schema.SchemaChange;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks requests against the scope of their key. The switch has no default, so a new operation must declare its
 * scope here. For a key, only a collection's own name counts, so an alias never widens its scope. A token also needs a sufficient grant.
 *
 * <p>Stateless. Permitting a read or write of points does not allocate.
 */
public final class CollectionAuthorizer {
    /** The limit on all catalog changes, checked here before the request is parsed. */
    private static final int MAX_CATALOG_REQUEST_BYTES = 1 << 20;

    private CollectionAuthorizer() {}

    /** Returns {@code OK} if the principal may send the request to the group, and otherwise rejects it. */
    @HotPath
    public static ErrorCode authorize(Principal principal, RequestView request, HostedGroup group) {
        if (!principal.isScoped()) {
            return ErrorCode.OK;
        }
        boolean isPermitted = switch (request.operation()) {
            // Every client needs these three. Their handlers omit what belongs to other collections.
            case ROUTE_QUERY, LIST_COLLECTIONS -> true;
            case CHANGE_PIN, MARK_TIME -> true; // Reading a collection in that state is authorized separately.
            case READ_CHANGES -> group.groupId() != HostedGroups.METADATA;
            case STATUS -> request.groupId() == RequestView.NO_GROUP; // a ping
            case CREATE_COLLECTION, UNDROP_COLLECTION, RENAME_COLLECTION, PUBLISH_COLLECTION, UPDATE_ALIASES ->
                namesAreInScope(principal, request, group.state().catalog());
            // Authorized by the id of their collection.
            case UPSERT,
                    DELETE,
                    UPDATE,
                    GET,
                    SEARCH,
                    QUERY,
                    EXPORT_ROWS,
                    EXPORT_PINNED_ROWS,
                    EXPORT_PAST_ROWS,
                    READ_HISTORY,
                    IMPORT_ROWS,
                    DROP_COLLECTION,
                    ALTER_COLLECTION,
                    EMBED,
                    RECORD_MODEL,
                    COMPACT_COLLECTION,
                    REBUILD_COLLECTION -> request.has(RequestField.COLLECTION_ID);
            // A purge discards the change feed of all collections, because they share the journals.
            case PURGE_COLLECTION,
                    RECORD_BACKUP,
                    CHANGE_NODE,
                    MOVE_SHARD,
                    REBALANCE,
                    CHANGE_PLACEMENT,
                    JOIN_CLUSTER,
                    PLACEMENT_QUERY -> false;
        };
        if (!isPermitted) {
            return deny(principal, request);
        }
        if (principal.isLimitedToShardKeys() && !staysWithinShardKeys(request.operation())) {
            return denyWholeCollection(principal, request);
        }
        return request.has(RequestField.COLLECTION_ID)
                ? authorizeId(principal, request, group.state().catalog())
                : ErrorCode.OK;
    }

    /** Logs, rows and history hold the points of all keys. {@code ShardKeyAccess} checks what is permitted here but not decoded. */
    @HotPath
    private static boolean staysWithinShardKeys(Operation operation) {
        return switch (operation) {
            case UPSERT, DELETE, UPDATE, GET, SEARCH, QUERY, EMBED, RECORD_MODEL -> true;
            case LIST_COLLECTIONS, ROUTE_QUERY, STATUS -> true;
            default -> false;
        };
    }

    private static ErrorCode denyWholeCollection(Principal principal, RequestView request) {
        return request.reject(
                ErrorCode.FORBIDDEN,
                principal.describeDenial("exports, history or anything else that concerns all shard keys"));
    }

    /** A plain request without a key is left to its handler, which asks for one. */
    @HotPath
    private static ErrorCode authorizeShardKey(Principal principal, RequestView request, ShardKeyScope scope) {
        boolean isPermitted = switch (request.operation()) {
            case UPSERT, DELETE, GET, SEARCH ->
                !request.hasShardKey() || scope.encoded().contains(request.shardKeyView());
            default -> request.operation() != Operation.RECORD_MODEL;
        };
        return isPermitted ? ErrorCode.OK : denyShardKey(principal, request);
    }

    private static ErrorCode denyShardKey(Principal principal, RequestView request) {
        String message = request.operation() == Operation.RECORD_MODEL
                ? principal.describeDenial("choosing the model of a vector for all shard keys")
                        + ", or let an administrator set the vector's embedding_model"
                : principal.describeDenial("this shard key");
        return request.reject(ErrorCode.FORBIDDEN, message);
    }

    @HotPath
    private static ErrorCode authorizeId(Principal principal, RequestView request, Catalog<?> catalog) {
        CollectionDescriptor collection = catalog.byIdIncludingDropped(request.collectionId());
        if (collection == null) {
            // Ids are not reused, so the handler can report a dropped one. A later id could exist by the time it runs.
            return ShardHash.serialNumber(request.collectionId()) < catalog.nextCollectionId()
                    ? ErrorCode.OK
                    : BackPressure.CATALOG_CHANGE.reject(request);
        }
        if (!collection.isAccessibleTo(principal)) {
            return deny(principal, request);
        }
        Token token = principal.token();
        if (token != null && !isGranted(token.grantOn(collection.name(), collection.liveAliases()), request)) {
            return denyGrant(principal, request, collection);
        }
        ShardKeyScope shardKeys = collection.shardKeysOf(principal);
        if (shardKeys != null) {
            return authorizeShardKey(principal, request, shardKeys);
        }
        return request.operation() == Operation.UNDROP_COLLECTION
                ? authorizeAliases(principal, request, collection)
                : ErrorCode.OK;
    }

    @HotPath
    private static boolean isGranted(Token.@Nullable Grant grant, RequestView request) {
        return switch (request.operation().role()) {
            case JOIN, METRICS, BACKUP -> false;
            case READ -> true;
            case WRITE -> grant != Token.Grant.READ;
            case ADMIN -> grant == Token.Grant.READ_WRITE && changesOnlyIndexesAndVectors(request);
        };
    }

    private static boolean changesOnlyIndexesAndVectors(RequestView request) {
        if (request.operation() != Operation.ALTER_COLLECTION || request.length() > MAX_CATALOG_REQUEST_BYTES) {
            return false;
        }
        try {
            // The decoder of the log, so that the check sees what apply will.
            return LogDecoder.schemaChanges(LogDecoder.catalogBody(
                            request.decode(new AlterCollectionDecoder()).changes()))
                    .stream()
                    .allMatch(change -> change instanceof SchemaChange.CreateIndex
                            || change instanceof SchemaChange.DropIndex
                            || change instanceof SchemaChange.AddVector
                            || change instanceof SchemaChange.DropVector);
        } catch (GrapeException malformed) {
            return false;
        }
    }

    private static ErrorCode denyGrant(Principal principal, RequestView request, CollectionDescriptor collection) {
        boolean isCurrent = request.nameHash() == RequestView.ANY_NAME
                || Stream.concat(Stream.of(collection.name()), collection.liveAliases().stream())
                        .anyMatch(name -> Names.hash(name) == request.nameHash());
        // The name may now belong to a collection on which the token has more rights.
        return isCurrent && !collection.definition().isDropped()
                ? request.reject(
                        ErrorCode.FORBIDDEN,
                        principal.describeDenial(request.operation() + " of '" + collection.name() + "'"))
                : deny(principal, request);
    }

    /**
     * Completes {@link #authorize} for an {@code Embed} request, which may cost the operator money: documents need write access,
     * and a request without a collection needs the admin role.
     *
     * @throws GrapeException with {@code FORBIDDEN}, or if this replica does not have the collection
     */
    public static void authorizeEmbedding(Principal principal, int collectionId, boolean isStored, Catalog<?> catalog) {
        CollectionDescriptor collection = catalog.live(collectionId);
        if (collection == null && collectionId != 0) {
            throw ShardHash.serialNumber(collectionId) < catalog.nextCollectionId()
                    ? new GrapeException(ErrorCode.UNKNOWN_COLLECTION, Catalog.describeUnknown(collectionId))
                    : BackPressure.CATALOG_CHANGE.error();
        }
        Role required = collection == null ? Role.ADMIN : isStored ? Role.WRITE : Role.READ;
        Token token = principal.token();
        boolean isReadOnly = token != null
                && collection != null
                && token.grantOn(collection.name(), collection.liveAliases()) == Token.Grant.READ;
        if (principal.role().compareTo(required) < 0 || (isStored && isReadOnly)) {
            throw new GrapeException(
                    ErrorCode.FORBIDDEN,
                    "embedding these texts requires " + required + " access to the collection; use another key");
        }
    }

    /** Under its former name, a collection regains its aliases, which may since have been given up or meant for another. */
    private static ErrorCode authorizeAliases(Principal principal, RequestView request, CollectionDescriptor dropped) {
        String name = request.decode(new UndropCollectionDecoder()).name();
        if (!name.equals(dropped.name())
                || dropped.definition().aliases().stream().allMatch(principal::mayAccess)) {
            return ErrorCode.OK;
        }
        return request.reject(
                ErrorCode.FORBIDDEN,
                principal.describeDenial("bringing back the aliases "
                                + dropped.definition().aliases()) + ", or undrop '" + name
                        + "' under another name (--as), which omits them");
    }

    private static ErrorCode deny(Principal principal, RequestView request) {
        // The client may have cached an id that has since lost the name. Its next lookup succeeds or is denied.
        if (request.nameHash() != RequestView.ANY_NAME) {
            return ErrorCode.STALE_CATALOG;
        }
        String target = request.has(RequestField.COLLECTION_ID) ? " of collection id " + request.collectionId() : "";
        return request.reject(
                ErrorCode.FORBIDDEN, principal.describeDenial("the operation " + request.operation() + target));
    }

    private static boolean namesAreInScope(Principal principal, RequestView request, Catalog<?> catalog) {
        // An alias belongs to the collection that it points to, even if its own name is in scope.
        Predicate<String> isInScope = name -> {
            CollectionDescriptor owner = catalog.byName(name);
            return principal.mayAccess(name) && (owner == null || principal.mayAccess(owner.name()));
        };
        return switch (request.operation()) {
            case CREATE_COLLECTION ->
                isInScope.test(request.decode(new CreateCollectionDecoder()).name());
            case PUBLISH_COLLECTION ->
                request.length() <= MAX_CATALOG_REQUEST_BYTES
                        && PublishRequest.of(request.decode(new PublishCollectionDecoder()))
                                .names()
                                .allMatch(isInScope);
            case UNDROP_COLLECTION ->
                isInScope.test(request.decode(new UndropCollectionDecoder()).name());
            case RENAME_COLLECTION ->
                isInScope.test(request.decode(new RenameCollectionDecoder()).name());
            default ->
                request.length() <= MAX_CATALOG_REQUEST_BYTES
                        && aliasesAreInScope(
                                isInScope,
                                request.decode(new UpdateAliasesDecoder()).actions());
        };
    }

    private static boolean aliasesAreInScope(Predicate<String> isInScope, String actions) {
        try {
            return SchemaCodec.decodeAliasActions(Trees.fromJson(actions)).stream()
                    .flatMap(action -> switch (action) {
                        case AliasAction.Create(String alias, String collection) -> Stream.of(alias, collection);
                        case AliasAction.Delete(String alias) -> Stream.of(alias);
                        case AliasAction.Rename(String alias, String newAlias) -> Stream.of(alias, newAlias);
                    })
                    .allMatch(isInScope);
        } catch (GrapeException malformed) {
            return false;
        }
    }
}
