package io.grape.server.security;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients against the API keys in a {@link KeyFile}.
 *
 * <p>A background thread checks the file once per second and reloads it if it was modified. The session manager then
 * closes the sessions of revoked keys. If a reload fails, the previous keys remain in effect. Thread-safe.
 */
public final class KeyAuthenticator implements Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(KeyAuthenticator.class);
    private static final long POLL_INTERVAL_MS = 1_000;

    private final Path file;
    private final AuditLog audit;
    /** Checked when the key name is unknown, so that timing does not reveal which names exist. */
    private final ApiKey dummyKey =
            ApiKey.generate("nobody", Role.READ, new SecureRandom()).key();

    private final ScheduledExecutorService reloader;
    private volatile Keys keys;
    private volatile Optional<String> reloadFailure = Optional.empty();

    /**
     * A key and its principal. Reused across reloads only if the key is unchanged, so a replaced key has a new
     * principal instance.
     */
    private record Entry(ApiKey key, Principal principal) {
        boolean hasSameKey(ApiKey other) {
            return principal.equals(other.principal())
                    && Arrays.equals(key.salt(), other.salt())
                    && Arrays.equals(key.hash(), other.hash());
        }
    }

    private record Keys(
            long generation, String contents, Map<String, Entry> byName, List<SigningSecret> secrets, long digest) {
        long secretDigest() {
            return secrets.stream().mapToLong(SigningSecret::id).sum();
        }
    }

    private KeyAuthenticator(Path file, AuditLog audit, Keys keys) {
        this.audit = audit;
        this.file = file;
        this.keys = keys;
        this.reloader = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "grape-keys");
            thread.setDaemon(true);
            return thread;
        });
    }

    /**
     * Loads a key file and starts polling it for changes. Audits the keys that a reload adds, changes or removes.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the file cannot be read
     */
    public static KeyAuthenticator open(Path file, AuditLog audit) {
        KeyAuthenticator authenticator =
                new KeyAuthenticator(file, audit, read(file, new Keys(0, "", Map.of(), List.of(), 0)));
        var _ = authenticator.reloader.scheduleWithFixedDelay(
                authenticator::reloadIfModified, POLL_INTERVAL_MS, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
        return authenticator;
    }

    private static Keys read(Path file, Keys previous) {
        String contents = contents(file);
        Map<String, Entry> byName = new HashMap<>();
        for (ApiKey key : KeyFile.read(file)) {
            Entry existing = previous.byName().get(key.name());
            byName.put(
                    key.name(),
                    existing != null && existing.hasSameKey(key) ? existing : new Entry(key, key.principal()));
        }
        SigningSecret secret = KeyFile.readSecret(file);
        List<SigningSecret> secrets = secret == null ? List.of() : List.of(secret);
        long digest = byName.values().stream()
                .mapToLong(entry -> entry.key().digest())
                .sum();
        return new Keys(previous.generation() + 1, contents, byName, secrets, digest);
    }

    private static String contents(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            // Counts as a change, so that the reload reports the error.
            return "";
        }
    }

    private void auditChanges(Map<String, Entry> before, Map<String, Entry> after) {
        before.forEach((name, entry) -> {
            if (!after.containsKey(name)) {
                auditChange("REMOVE_KEY", entry.key());
            }
        });
        after.forEach((name, entry) -> {
            Entry previous = before.get(name);
            if (previous == null || !previous.hasSameKey(entry.key())) {
                auditChange(previous == null ? "ADD_KEY" : "CHANGE_KEY", entry.key());
            }
        });
    }

    private void auditChange(String action, ApiKey key) {
        audit.record(Principal.UNKNOWN, action, key.name() + " " + key.role() + " " + key.collections(), ErrorCode.OK);
    }

    /** Compares the contents, because deployment tools may give every version the same modification time. */
    synchronized void reloadIfModified() {
        Keys current = keys;
        try {
            if (!contents(file).equals(current.contents())) {
                Keys next = read(file, current);
                keys = next;
                auditChanges(current.byName(), next.byName());
                if (next.secretDigest() != current.secretDigest()) {
                    audit.record(Principal.UNKNOWN, "CHANGE_JWT_SECRET", "", ErrorCode.OK);
                }
                LOG.info(
                        "API keys reloaded: file={} keys={}",
                        file,
                        next.byName().size());
            }
            reloadFailure = Optional.empty();
        } catch (GrapeException e) {
            Optional<String> failure = Optional.of(String.valueOf(e.getMessage()));
            if (!failure.equals(reloadFailure)) {
                LOG.error("API key reload failed, keeping the previous keys: file={} error={}", file, e.getMessage());
            }
            reloadFailure = failure;
        }
    }

    @Override
    public Optional<String> reloadFailure() {
        return reloadFailure;
    }

    @Override
    public @Nullable Principal authenticate(byte[] credentials) {
        String token = new String(credentials, StandardCharsets.US_ASCII);
        Entry entry = keys.byName().get(ApiKey.nameOf(token));
        boolean matches = (entry == null ? dummyKey : entry.key()).matches(token);
        return entry != null && matches ? entry.principal() : null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Distinguishes a replacement key with the same name.
    public boolean isValid(Principal principal) {
        Entry entry = keys.byName().get(principal.name());
        return entry != null && entry.principal() == principal;
    }

    @Override
    public long generation() {
        return keys.generation();
    }

    @Override
    public long keysDigest() {
        return keys.digest() + keys.secretDigest();
    }

    @Override
    public List<SigningSecret> signingSecrets() {
        return keys.secrets();
    }

    @Override
    public void close() {
        reloader.shutdownNow();
    }
}
