package io.grape.gateway.core;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import org.jspecify.annotations.Nullable;

/**
 * The role and the scope of the API key that a route or gRPC method requires.
 *
 * <p>The {@code COLLECTIONS} and {@code EXTRAS} levels admit a key that is limited to some collections. They suit only a handler that
 * reveals nothing but what the nodes return for the caller's key.
 */
public enum Access {
    /** Needs no key. */
    PUBLIC(null, true),
    READ_COLLECTIONS(Role.READ, true),
    WRITE_COLLECTIONS(Role.WRITE, true),
    ADMIN_COLLECTIONS(Role.ADMIN, true),
    /** Listing and downloading snapshots, which Qdrant permits to a token that can read. */
    READ_EXTRAS(Role.ADMIN, true),
    /** Changing snapshots, payload indexes and named vectors, which Qdrant permits to a token that can write. */
    WRITE_EXTRAS(Role.ADMIN, true),
    READ_METRICS(Role.METRICS, false),
    READ_CLUSTER(Role.READ, false),
    ADMIN_CLUSTER(Role.ADMIN, false);

    private final @Nullable Role role;
    private final boolean allowsScopedKeys;

    Access(@Nullable Role role, boolean allowsScopedKeys) {
        this.role = role;
        this.allowsScopedKeys = allowsScopedKeys;
    }

    /** Returns the least role of a caller, or null if no key is needed. */
    public @Nullable Role role() {
        return role;
    }

    /** Returns the least role of a caller with a token. Its grant on the collection is checked later. */
    @Nullable
    Role tokenRole() {
        return switch (this) {
            case READ_EXTRAS -> Role.READ;
            case WRITE_EXTRAS -> Role.WRITE;
            default -> role;
        };
    }

    /** Returns whether a key that is limited to some collections is admitted. */
    public boolean allowsScopedKeys() {
        return allowsScopedKeys;
    }

    /** Snapshots and schemas belong to all shard keys of a collection. */
    boolean allowsScopeOf(Principal caller) {
        return allowsScopedKeys ? role != Role.ADMIN || !caller.isLimitedToShardKeys() : !caller.isScoped();
    }
}
