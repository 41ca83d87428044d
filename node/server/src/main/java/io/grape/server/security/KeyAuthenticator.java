package io.grape.server.security;

import io.grape.codecs.Role;
import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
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
public final class KeyAuthenticator implements Authenticator, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyAuthenticator.class);
    private static final long LOOK_INTERVAL_MS = 1_000;

    private final Path file;
    /** Checked when the key name is unknown, so that timing does not reveal which names exist. */
    private final ApiKey nobody =
            ApiKey.make("nobody", Role.READ, new SecureRandom()).key();

    private final ScheduledExecutorService looking;
    private volatile Keys keys;

    /**
     * A key and its principal. Reused across reloads only if the key is unchanged, so a replaced key has a new
     * principal instance.
     */
    private record Holder(ApiKey key, Principal principal) {
        boolean has(ApiKey other) {
            return principal.role() == other.role()
                    && Arrays.equals(key.salt(), other.salt())
                    && Arrays.equals(key.hash(), other.hash());
        }
    }

    private record Keys(long generation, FileTime changed, Map<String, Holder> byName) {}

    private KeyAuthenticator(Path file, Keys keys) {
        this.file = file;
        this.keys = keys;
        this.looking = Executors.newSingleThreadScheduledExecutor(work -> {
            Thread thread = new Thread(work, "grape-keys");
            thread.setDaemon(true);
            return thread;
        });
    }

    /**
     * Loads a key file and starts polling it for changes.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the file cannot be read
     */
    public static KeyAuthenticator open(Path file) {
        KeyAuthenticator opened = new KeyAuthenticator(file, read(file, new Keys(0, FileTime.fromMillis(0), Map.of())));
        var _ = opened.looking.scheduleWithFixedDelay(
                opened::look, LOOK_INTERVAL_MS, LOOK_INTERVAL_MS, TimeUnit.MILLISECONDS);
        return opened;
    }

    private static Keys read(Path file, Keys before) {
        FileTime changed = changed(file);
        Map<String, Holder> byName = new HashMap<>();
        for (ApiKey key : KeyFile.read(file)) {
            Holder held = before.byName().get(key.name());
            byName.put(
                    key.name(),
                    held != null && held.has(key) ? held : new Holder(key, new Principal(key.name(), key.role())));
        }
        return new Keys(before.generation() + 1, changed, byName);
    }

    private static FileTime changed(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException absent) {
            return FileTime.fromMillis(0);
        }
    }

    /** Reloads the file if its modification time has changed. */
    void look() {
        Keys held = keys;
        try {
            if (!changed(file).equals(held.changed())) {
                Keys next = read(file, held);
                keys = next;
                LOG.info("API keys reloaded: file={} keys={}", file, next.byName().size());
            }
        } catch (GrapeException unreadable) {
            LOG.error("API key reload failed, keeping the previous keys: file={} error={}", file, unreadable.getMessage());
        }
    }

    @Override
    public @Nullable Principal authenticate(byte[] credentials) {
        String text = new String(credentials, StandardCharsets.US_ASCII);
        Holder holder = keys.byName().get(ApiKey.nameOf(text));
        boolean isRight = (holder == null ? nobody : holder.key()).matches(text);
        return holder != null && isRight ? holder.principal() : null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Distinguishes a replacement key with the same name.
    public boolean isValid(Principal principal) {
        Holder holder = keys.byName().get(principal.name());
        return holder != null && holder.principal() == principal;
    }

    @Override
    public long generation() {
        return keys.generation();
    }

    @Override
    public void close() {
        looking.shutdownNow();
    }
}
