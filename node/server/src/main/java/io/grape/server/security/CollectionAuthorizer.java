package io.grape.server.security;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Principal;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.PurgeRequest;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PublishCollectionDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.UndropCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.schema.AliasAction;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks requests against the scope of their key. An operation that names no collection is denied unless it is listed
 * here. Only a collection's own name counts, so an alias never widens a scope.
 *
 * <p>Stateless. Permitting a read or write of points does not allocate.
 */
public final class CollectionAuthorizer {
    /** The limit on all catalog changes, checked here before the request is parsed. */
    private static final int MAX_ALIAS_REQUEST_BYTES = 1 << 20;

    private CollectionAuthorizer() {}

    /** Returns {@code OK} if the principal may send the request to the group, and otherwise rejects it. */
    @HotPath
    public static ErrorCode authorize(Principal principal, RequestView request, HostedGroup group) {
        if (!principal.isScoped()) {
            return ErrorCode.OK;
        }
        boolean isPermitted = switch (request.operation()) {
            // Every client needs these four. Their handlers omit what belongs to other collections.
            case ROUTE_QUERY, LIST_COLLECTIONS -> true;
            case READ_CHANGES -> group.groupId() != HostedGroups.METADATA;
            case PURGE_COLLECTION -> mayPurge(principal, request, group.state().catalog());
            case STATUS -> request.groupId() == RequestView.NO_GROUP; // a ping
            case CREATE_COLLECTION, UNDROP_COLLECTION, RENAME_COLLECTION, PUBLISH_COLLECTION, UPDATE_ALIASES ->
                namesAreInScope(principal, request, group.state().catalog());
            default -> request.has(RequestField.COLLECTION_ID);
        };
        if (!isPermitted) {
            return deny(principal, request);
        }
        return request.has(RequestField.COLLECTION_ID)
                ? authorizeId(principal, request, group.state().catalog())
                : ErrorCode.OK;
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
        return principal.mayAccess(collection.name()) ? ErrorCode.OK : deny(principal, request);
    }

    /** A live collection is authorized by its id. */
    private static boolean mayPurge(Principal principal, RequestView request, Catalog<?> catalog) {
        return catalog.byIdIncludingDropped(request.collectionId()) != null
                || principal.mayAccess(PurgeRequest.of(request).name());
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
                request.length() <= MAX_ALIAS_REQUEST_BYTES
                        && PublishRequest.of(request.decode(new PublishCollectionDecoder()))
                                .names()
                                .allMatch(isInScope);
            case UNDROP_COLLECTION ->
                isInScope.test(request.decode(new UndropCollectionDecoder()).name());
            case RENAME_COLLECTION ->
                isInScope.test(request.decode(new RenameCollectionDecoder()).name());
            default ->
                request.length() <= MAX_ALIAS_REQUEST_BYTES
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
