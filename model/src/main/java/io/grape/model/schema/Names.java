package io.grape.model.schema;

import io.grape.common.security.Principal;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;

/** The valid names of collections, aliases and vectors. Like the {@link SchemaInvariants}, they change only with a feature version. */
public final class Names {
    /** Starts the name under which a restore loads a collection. */
    public static final String STAGING_PREFIX = Principal.STAGING_PREFIX;

    /** Maximum length of a collection name or alias, in Unicode characters. */
    public static final int MAX_COLLECTION_CHARS = 255;
    /** Maximum length of a vector name, in UTF-8 bytes. */
    public static final int MAX_VECTOR_BYTES = 200;

    private static final Pattern FORBIDDEN = Pattern.compile("[<>:\"/\\\\|?*\\x00\\x1F\\p{Cs}]");
    private static final Pattern PLAIN_FOLDER = Pattern.compile("\\w[\\w.-]{0,127}");

    private Names() {}

    /** Checks a collection name or alias. */
    public static void checkCollection(String name) {
        Checks.range(
                "length of collection name " + Checks.quote(name),
                name.codePointCount(0, name.length()),
                1,
                MAX_COLLECTION_CHARS);
        checkCharacters(name);
    }

    /** Returns the positive hash by which requests refer to a name or alias: 63 bits of its name-based UUID. */
    public static long hash(String name) {
        UUID digest = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return Math.max(1, (digest.getMostSignificantBits() ^ digest.getLeastSignificantBits()) >>> 1);
    }

    /** Checks the name of a vector. */
    public static void checkVector(String name) {
        Checks.range(
                "length in bytes of vector name " + Checks.quote(name),
                name.getBytes(StandardCharsets.UTF_8).length,
                0,
                MAX_VECTOR_BYTES);
        checkCharacters(name);
    }

    private static void checkCharacters(String name) {
        if (FORBIDDEN.matcher(name).find()) {
            throw ModelException.invalid("name " + Checks.quote(name)
                    + " must be valid Unicode without < > : \" / \\ | ? *, NUL and U+001F");
        }
    }

    /** Returns whether a name is the temporary one of a running or interrupted restore. */
    public static boolean isStaging(String name) {
        return name.matches(STAGING_PREFIX + "[0-9a-f]{16}") || name.startsWith(Principal.SCOPED_STAGING_PREFIX);
    }

    /** Returns the folder of a collection's snapshots. A name may be {@code ..}, or one that a file system cannot store. */
    public static String snapshotFolder(String collection) {
        if (PLAIN_FOLDER.matcher(collection).matches()) {
            return collection;
        }
        try {
            return "~"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256")
                                    .digest(collection.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must provide SHA-256", e);
        }
    }
}
