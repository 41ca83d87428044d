package io.grape.store.catalog;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeyScopes;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.Sharding;
import io.grape.model.stage.Stage;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the shard keys in the body of an {@code Update} or a {@code Query}, which the ingress thread does not decode. No
 * answer depends on whether a key exists. A caller whose session has closed meanwhile is limited to no key, and so is denied.
 */
public final class ShardKeyAccess {
    private ShardKeyAccess() {}

    /** Throws {@code FORBIDDEN} unless the caller may send the operations. */
    public static void authorizeUpdates(Principal caller, CollectionDescriptor collection, List<Update> operations) {
        ShardKeyScope scope = scopeOf(caller, collection);
        for (Update operation : operations) {
            if (scope != null) {
                Updates.checkSharding(operation, collection.schema());
                require(caller, scope, Objects.requireNonNull(Updates.onlyShardKey(operation)));
            } else if (caller.token() != null
                    && caller.isScoped()
                    && Updates.unwrapped(operation) instanceof Update.KeyChange) {
                // In Qdrant, this needs global access.
                throw denial(caller, "creating or deleting shard keys");
            }
        }
    }

    /**
     * Throws {@code FORBIDDEN} if a stage names a key outside the caller's scope.
     *
     * @return the keys to which the other stages must be confined, or null for all
     */
    public static @Nullable List<StoredIds> authorizeStages(
            Principal caller, CollectionDescriptor collection, List<Stage> stages) {
        ShardKeyScope scope = scopeOf(caller, collection);
        if (scope == null) {
            return null;
        }
        for (Stage stage : stages) {
            Objects.requireNonNullElse(stage.namedKeys(), List.<ShardKey>of())
                    .forEach(key -> require(caller, scope, key));
        }
        return ShardKeyScopes.keysOf(scope).stream().map(StoredIds::new).toList();
    }

    private static @Nullable ShardKeyScope scopeOf(Principal caller, CollectionDescriptor collection) {
        ShardKeyScope scope = collection.shardKeysOf(caller);
        if (scope != null && collection.schema().sharding() != Sharding.BY_KEY) {
            throw denial(caller, "a collection without shard keys");
        }
        return scope;
    }

    private static void require(Principal caller, ShardKeyScope scope, ShardKey key) {
        if (!ShardKeyScopes.includes(scope, key)) {
            throw denial(caller, "the shard key " + key);
        }
    }

    private static GrapeException denial(Principal caller, String action) {
        return new GrapeException(ErrorCode.FORBIDDEN, caller.describeDenial(action));
    }
}
