package io.grape.server.security;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.model.Payloads;
import io.grape.model.json.Input;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeyScopes;
import io.grape.platform.file.DurableFile;
import io.grape.platform.file.IoErrors;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;

/**
 * Reads and writes the API key file, a YAML list of {name, role, collections, shard-keys, salt, hash} entries with owner-only permissions. Anyone
 * who can write the file can grant access. So can anyone who reads it, if it has a {@code jwt-secret}.
 */
public final class KeyFile {
    private static final String SHARD_KEYS = "shard-keys";
    private static final List<String> FIELDS = List.of("name", "role", "collections", SHARD_KEYS, "salt", "hash");

    private static final String SECRET = "jwt-secret";

    private KeyFile() {}

    /**
     * Reads the keys in a file.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the file is missing, unreadable or malformed
     */
    public static List<ApiKey> read(Path file) {
        if (!(load(file) instanceof Map<?, ?> map) || !(map.get("keys") instanceof List<?> entries)) {
            throw invalid(file, "expected a top-level 'keys' list");
        }
        List<ApiKey> keys = new ArrayList<>();
        for (Object item : entries) {
            keys.add(parseKey(file, item));
        }
        long distinctNames = keys.stream().map(ApiKey::name).distinct().count();
        if (distinctNames != keys.size()) {
            throw invalid(file, "key names must be unique");
        }
        return keys;
    }

    /** Returns the secret that signs tokens, or null if the file enables none. Fails like {@link #read}. */
    public static @Nullable SigningSecret readSecret(Path file) {
        if (!(load(file) instanceof Map<?, ?> map) || !map.containsKey(SECRET)) {
            return null;
        }
        if (!(map.get(SECRET) instanceof String text) || text.isBlank()) {
            throw invalid(file, SECRET + " must be a string that is not blank; quote it, or remove it");
        }
        return new SigningSecret(text);
    }

    private static @Nullable Object load(Path file) {
        try {
            return new Load(LoadSettings.builder().setAllowDuplicateKeys(false).build())
                    .loadFromString(Files.readString(file));
        } catch (NoSuchFileException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "key file " + file + " does not exist; create it with `grape keys add`",
                    ex);
        } catch (IOException | RuntimeException | StackOverflowError ex) {
            // The YAML parser does not wrap every failure in its own exception type. Its message quotes the file.
            String reason = ex instanceof MarkedYamlEngineException syntax
                    ? "invalid YAML"
                            + syntax.getProblemMark()
                                    .map(mark -> " in line " + (mark.getLine() + 1))
                                    .orElse("")
                    : IoErrors.reason(ex);
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "cannot read key file " + file + ": " + reason);
        }
    }

    private static ApiKey parseKey(Path file, Object item) {
        if (!(item instanceof Map<?, ?> map)
                || !(map.get("name") instanceof String name)
                || !(map.get("role") instanceof String role)
                || !(map.get("salt") instanceof String salt)
                || !(map.get("hash") instanceof String hash)) {
            throw invalid(file, "each key must have the string fields name, role, salt and hash");
        }
        if (!ApiKey.isValidName(name)) {
            throw invalid(file, "invalid key name '" + name + "'; use 1 to 32 characters from a-z, 0-9 and -");
        }
        // A misspelled or malformed scope must not grant access to everything.
        for (Object field : map.keySet()) {
            if (!FIELDS.contains(String.valueOf(field))) {
                throw invalid(file, "key '" + name + "' has the unknown field '" + field + "'; use " + FIELDS);
            }
        }
        Object scope = map.containsKey("collections") ? map.get("collections") : Principal.UNSCOPED;
        if (!(scope instanceof List<?> collections) || !collections.stream().allMatch(String.class::isInstance)) {
            throw invalid(file, "the collections of key '" + name + "' must be a list of strings");
        }
        try {
            HexFormat hex = HexFormat.of();
            Role parsedRole = Role.valueOf(role.toUpperCase(Locale.ROOT));

            return new ApiKey(
                    name,
                    parsedRole,
                    collections.stream().map(String.class::cast).toList(),
                    map.containsKey(SHARD_KEYS) ? parseShardKeys(map.get(SHARD_KEYS)) : null,
                    hex.parseHex(salt),
                    hex.parseHex(hash));
        } catch (IllegalArgumentException | GrapeException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, file + ": key '" + name + "': " + ex.getMessage(), ex);
        }
    }

    private static ShardKeyScope parseShardKeys(@Nullable Object list) {
        Input keys = Input.of(Trees.object(SHARD_KEYS, Payloads.value(list))).get(SHARD_KEYS);
        return ShardKeyScopes.of(keys.list(ShardKeyCodec::key));
    }

    private static Object yamlOf(ShardKey key) {
        return key instanceof ShardKey.Text(String text) ? text : new BigInteger(key.toString());
    }

    private static GrapeException invalid(Path file, String reason) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, file + ": " + reason);
    }

    /** Atomically and durably creates or replaces a key file, which keeps its owner. Without a secret, it enables no tokens. */
    public static void write(Path file, List<ApiKey> keys, @Nullable SigningSecret secret) throws IOException {
        List<Map<String, Object>> entries = new ArrayList<>();
        for (ApiKey key : keys) {
            Map<String, Object> item = new LinkedHashMap<>();
            item.put("name", key.name());
            item.put("role", key.role().name().toLowerCase(Locale.ROOT));
            if (!key.collections().equals(Principal.UNSCOPED)) {
                item.put("collections", new ArrayList<>(key.collections()));
            }
            ShardKeyScope shardKeys = key.shardKeys();
            if (shardKeys != null) {
                item.put(
                        SHARD_KEYS,
                        ShardKeyScopes.keysOf(shardKeys).stream()
                                .map(KeyFile::yamlOf)
                                .toList());
            }
            item.put("salt", HexFormat.of().formatHex(key.salt()));
            item.put("hash", HexFormat.of().formatHex(key.hash()));
            entries.add(item);
        }
        Map<String, Object> document = new LinkedHashMap<>(Map.of("keys", entries));
        if (secret != null) {
            document.put(SECRET, secret.reveal());
        }
        String text = new Dump(DumpSettings.builder().build()).dumpToString(document);
        Path target = Files.exists(file) ? file.toRealPath() : file;
        if (secret != null) {
            PrivateFiles.report(target, warning -> {
                throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "cannot store a signing secret: " + warning);
            });
        }
        DurableFile.syncDirectory(PrivateFiles.replace(target, text).resolveSibling(""));
    }
}
