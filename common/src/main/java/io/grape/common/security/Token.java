package io.grape.common.security;

import io.grape.platform.HotPath;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a verified JSON Web Token adds to its {@link Principal}. It holds no part of the token's text. Immutable.
 *
 * @param grants the rights by literal name of a collection or alias; empty if the access is global
 * @param shardKeys the limits of those grants that have one, by the same names
 * @param expiresAtMs the time from which the token is rejected, in milliseconds since the epoch
 * @param secretId identifies the secret that signed it
 */
public record Token(Map<String, Grant> grants, Map<String, ShardKeyScope> shardKeys, long expiresAtMs, long secretId) {
    /** The rights on one collection. None includes creating, configuring, recovering or dropping it. */
    public enum Grant {
        /** Qdrant's {@code r}: reading points and snapshots. */
        READ,
        /** Qdrant's {@code prw}: reading and writing points. */
        POINTS,
        /** Qdrant's {@code rw}: reading and writing points, snapshots, payload indexes and named vectors. */
        READ_WRITE
    }

    /** Copies the maps. */
    public Token {
        grants = Map.copyOf(grants);
        shardKeys = Map.copyOf(shardKeys);
    }

    /** Returns the grant for a collection's name, or for one of its aliases, or null. The widest applies. */
    @HotPath
    public @Nullable Grant grantOn(String name, List<String> aliases) {
        return grants.get(widestEntry(name, aliases));
    }

    /** Returns the limit of the grant that {@link #grantOn} returns, or null if it has none. */
    @HotPath
    public @Nullable ShardKeyScope shardKeysOn(String name, List<String> aliases) {
        if (shardKeys.isEmpty()) {
            return null;
        }
        // A collection can lose its name after a request was authorized.
        String entry = widestEntry(name, aliases);
        return grants.containsKey(entry) ? shardKeys.get(entry) : ShardKeyScope.NONE;
    }

    @HotPath
    private String widestEntry(String name, List<String> aliases) {
        String best = name;
        for (int i = 0; i < aliases.size(); i++) {
            Grant widest = grants.get(best);
            Grant grant = grants.get(aliases.get(i));
            if (widest == null || (grant != null && grant.compareTo(widest) > 0)) {
                best = aliases.get(i);
            }
        }
        return best;
    }
}
