package io.grape.codecs;

import io.grape.platform.HotPath;
import java.util.List;

/**
 * An authenticated caller. Immutable.
 *
 * @param name the key name or another identifier; it is logged, so it must not be secret
 * @param role the granted role
 * @param collections the scope: names of collections, or prefixes of names followed by {@code *}
 */
public record Principal(String name, Role role, List<String> collections) {
    /** The scope that includes every collection and the cluster itself. */
    public static final List<String> UNSCOPED = List.of("*");

    /** The principal of every client when authentication is disabled. */
    public static final Principal ANONYMOUS = new Principal("anonymous", Role.ADMIN);

    /** Stands for a caller without a valid key or an open session. No key can have its name. */
    public static final Principal UNKNOWN = new Principal("(unknown)", Role.READ, List.of());

    /** Starts the name of a collection that a restore is loading. */
    public static final String STAGING_PREFIX = "_restoring-";

    /** Starts the name of a collection that a restore has replaced, and is about to drop. */
    public static final String REPLACED_PREFIX = "_replaced-";

    /** In a name with one of these prefixes, precedes the name of the collection that is being restored. */
    public static final char TARGET_SEPARATOR = '@';

    /** Copies the scope. */
    public Principal {
        collections = List.copyOf(collections);
    }

    /** Creates an unscoped principal. */
    public Principal(String name, Role role) {
        this(name, role, UNSCOPED);
    }

    /** Returns whether access is limited to some collections. */
    @HotPath
    public boolean isScoped() {
        return !collections.contains("*");
    }

    /** Returns whether the scope includes a name. The temporary collections of a restore count as its target. */
    @HotPath
    public boolean mayAccess(String collection) {
        boolean isTemporary = collection.startsWith(STAGING_PREFIX) || collection.startsWith(REPLACED_PREFIX);
        int start = isTemporary ? collection.indexOf(TARGET_SEPARATOR) + 1 : 0;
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
        return "API key '" + name + "' does not permit " + action + ", because it is limited to the collections "
                + collections + "; use a key with a wider scope";
    }
}
