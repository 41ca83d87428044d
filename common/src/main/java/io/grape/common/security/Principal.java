package io.grape.common.security;

import io.grape.codecs.Operation;
import io.grape.codecs.Role;
import io.grape.platform.HotPath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller. Immutable.
 *
 * @param name the key name or another identifier; it is logged, so it must not be secret
 * @param role the granted role
 * @param collections the scope: names of collections, or prefixes of names followed by {@code *}
 * @param shardKeys the shard keys to which an API key is limited in each of these collections, or null for all
 * @param token the further limits of a caller that presented a token, or null for an API key
 */
public record Principal(
        String name,
        Role role,
        List<String> collections,
        @Nullable ShardKeyScope shardKeys,
        @Nullable Token token) {
    /** The scope that includes every collection and the cluster itself. */
    public static final List<String> UNSCOPED = List.of("*");

    /** The principal of every client when authentication is disabled. */
    public static final Principal ANONYMOUS = new Principal("anonymous", Role.ADMIN);

    /** Stands for a caller without a valid key or an open session. No key can have its name. */
    public static final Principal UNKNOWN = new Principal("(unknown)", Role.READ, List.of(), ShardKeyScope.NONE, null);

    /** Starts the name under which a restore loads a collection. */
    public static final String STAGING_PREFIX = "_restoring-";

    /** With a collection's name appended, names the copy that a scoped key loads to recover it. */
    public static final String SCOPED_STAGING_PREFIX = STAGING_PREFIX + "@";

    /** A cluster often serves one application, so a scope may use this many times the storage that it leaves free. */
    public static final int STORAGE_SHARE_DIVISOR = 8;

    /** No scope has this value, because no name has a colon. */
    private static final List<String> ALL_TOKENS = List.of(":tokens");

    /** Copies the scope. */
    public Principal {
        collections = List.copyOf(collections);
    }

    /** Creates the principal of an API key that has all shard keys. */
    public Principal(String name, Role role, List<String> collections) {
        this(name, role, collections, null, null);
    }

    /** Creates an unscoped principal. */
    public Principal(String name, Role role) {
        this(name, role, UNSCOPED);
    }

    /** Returns whether access is limited to some collections or shard keys. */
    @HotPath
    public boolean isScoped() {
        return shardKeys != null || !collections.contains("*");
    }

    /** Returns whether access to any collection is limited to some of its shard keys. */
    @HotPath
    public boolean isLimitedToShardKeys() {
        return shardKeys != null || (token != null && !token.shardKeys().isEmpty());
    }

    /** Returns the shard keys to which access to a collection is limited, or null for all. */
    @HotPath
    public @Nullable ShardKeyScope shardKeysOn(String collection, List<String> aliases) {
        return token == null ? shardKeys : token.shardKeysOn(collection, aliases);
    }

    /**
     * Returns whether the scope includes a name. An administrator of a collection also has its temporary name,
     * without which a recovery would have to delete the collection before loading the new one. No pattern, not even
     * {@code _*}, includes the temporary names of other collections.
     */
    @HotPath
    public boolean mayAccess(String collection) {
        if (isScoped() && collection.startsWith(STAGING_PREFIX)) {
            return role == Role.ADMIN && matches(SCOPED_STAGING_PREFIX, collection);
        }
        return matches("", collection);
    }

    /** Returns whether the scope includes a collection. As in Qdrant, a token may name it by an alias; a key may not. */
    @HotPath
    public boolean mayAccess(String collection, List<String> aliases) {
        return (token != null && isScoped()) ? token.grantOn(collection, aliases) != null : mayAccess(collection);
    }

    /** Returns whether the caller may send a type of request, on some collection. */
    @HotPath
    public boolean allows(int templateId) {
        // The grant on the collection decides which changes of its schema a token may make.
        return role.allows(templateId)
                || (token != null && role == Role.WRITE && templateId == Operation.ALTER_COLLECTION.templateId());
    }

    /** Returns a value that is equal for callers with one share. Scoped tokens have one, because any number can be signed. */
    public List<String> shareHolder() {
        if (shardKeys != null) {
            return List.of(":shard keys " + shardKeys.names());
        }
        return token != null && isScoped() ? ALL_TOKENS : collections;
    }

    /**
     * Returns whether the scope would hold too much of something that all callers share. It may hold as much as stays free,
     * or else one unit. One scope thus gets half, and several leave room for the next without knowing how many there are; see
     * Choudhury and Hahne, "Dynamic queue length thresholds for shared-memory packet switches" (1998).
     *
     * @param held the units that the scope would hold
     * @param free the units that nobody would hold
     */
    public boolean exceedsShare(long held, long free) {
        return isScoped() && (free < 0 || held > free + 1);
    }

    @HotPath
    private boolean matches(String prefix, String collection) {
        if (!collection.startsWith(prefix)) {
            return false;
        }
        int start = prefix.length();
        for (int i = 0; i < collections.size(); i++) {
            String pattern = collections.get(i);
            if (pattern.endsWith("*")
                    ? collection.regionMatches(start, pattern, 0, pattern.length() - 1)
                    : collection.length() - start == pattern.length() && collection.startsWith(pattern, start)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the error message for an action that the scope does not permit. */
    public String describeDenial(String action) {
        if (token != null) {
            return "the claim 'access' of the token does not permit " + action + "; use a token with wider access";
        }
        String limit = shardKeys == null
                ? "the collections " + collections
                : "the points of the shard keys " + shardKeys.names() + " in the collections " + collections;
        return "API key '" + name + "' does not permit " + action + ", because it is limited to " + limit
                + "; use a key with a wider scope";
    }
}
