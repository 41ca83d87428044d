package io.grape.server.security;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.model.ModelException;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeyScopes;
import io.grape.model.schema.Names;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of an API key: its name, its permissions and a salted SHA-256 hash of its secret.
 *
 * <p>The secret is 256 random bits rather than a user-chosen password, so a slow password hash would add no security.
 * A fast hash also makes invalid keys cheap to reject.
 *
 * @param name 1 to 32 characters from a-z, 0-9 and -
 * @param role the role that the key grants
 * @param collections the scope; see {@link Principal}
 * @param shardKeys the shard keys to which the key is limited, or null for all
 * @param salt random salt
 * @param hash hash of the salt and the secret
 */
@SuppressWarnings("ArrayRecordComponent")
public record ApiKey(
        String name,
        Role role,
        List<String> collections,
        @Nullable ShardKeyScope shardKeys,
        byte[] salt,
        byte[] hash) {
    private static final String PREFIX = "grape_";
    private static final Pattern CREDENTIAL =
            Pattern.compile(PREFIX + "[a-z0-9-]{1,32}_[\\w-]{43}|eyJ[\\w-]{12,512}+\\.[\\w-]++\\.[\\w-]{43}");
    private static final int SECRET_BYTES = 32;
    private static final int SALT_BYTES = 16;

    /**
     * A newly generated key.
     *
     * @param token the plaintext token for the client; never stored
     * @param key the stored form
     */
    public record Generated(String token, ApiKey key) {}

    /** Validates the scope, and throws {@link ModelException} if it is empty, has an invalid name or does not suit the role. */
    public ApiKey {
        collections = List.copyOf(collections);
        if (collections.isEmpty()) {
            throw ModelException.invalid("the list of collections is empty; name at least one, or remove the key");
        }
        if (shardKeys != null && role != Role.READ && role != Role.WRITE) {
            throw ModelException.invalid("the role " + role.name().toLowerCase(Locale.ROOT)
                    + " cannot be limited to shard keys; use the role read or write");
        }
        if (!collections.equals(Principal.UNSCOPED)) {
            collections.forEach(pattern -> Names.checkCollection(pattern.replaceFirst("(?<=.)\\*\\z", "")));
        }
    }

    /** Generates an unscoped key. */
    public static Generated generate(String name, Role role, SecureRandom random) {
        return generate(name, role, Principal.UNSCOPED, random);
    }

    /** Generates a key with a random secret and salt. */
    public static Generated generate(String name, Role role, List<String> collections, SecureRandom random) {
        byte[] secret = new byte[SECRET_BYTES];
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(secret);
        random.nextBytes(salt);
        String encodedSecret = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        ApiKey key = new ApiKey(name, role, collections, null, salt, hash(salt, encodedSecret));
        return new Generated(PREFIX + name + "_" + encodedSecret, key);
    }

    /** Returns a copy that is limited to shard keys. */
    public ApiKey limitedTo(List<ShardKey> keys) {
        return new ApiKey(name, role, collections, ShardKeyScopes.of(keys), salt, hash);
    }

    /** Returns whether a string is a valid key name. */
    public static boolean isValidName(String name) {
        return name.matches("[a-z0-9-]{1,32}");
    }

    /** Returns the identity and permissions that the key grants. */
    public Principal principal() {
        return new Principal(name, role, collections, shardKeys, null);
    }

    /** Hides everything in a text that has the form of a key or a JSON Web Token. */
    static String redact(String text) {
        return CREDENTIAL.matcher(text).replaceAll("(redacted)");
    }

    /** Returns the key name in a token, or an empty string if the token is malformed. */
    static String nameOf(String token) {
        int end = token.startsWith(PREFIX) ? token.indexOf('_', PREFIX.length()) : -1;
        return end < 0 ? "" : token.substring(PREFIX.length(), end);
    }

    /** Returns whether a token contains this key's secret. The hashes are compared in constant time. */
    boolean matches(String token) {
        String secret = token.substring(Math.min(token.length(), PREFIX.length() + name.length() + 1));
        return MessageDigest.isEqual(hash, hash(salt, secret));
    }

    /** Returns a digest of the stored hash, the name and the permissions. */
    long digest() {
        String permissions = name + ":" + role + ":" + String.join(":", new TreeSet<>(collections));
        if (shardKeys != null) {
            permissions += ShardKeyScopes.keysOf(shardKeys);
        }
        return ByteBuffer.wrap(hash(hash, permissions)).getLong();
    }

    static byte[] hash(byte[] salt, String secret) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(salt);
            return digest.digest(secret.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException("SHA-256 is not available", ex);
        }
    }
}
