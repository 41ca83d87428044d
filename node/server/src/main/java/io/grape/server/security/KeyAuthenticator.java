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
 * Lets in who has a key of a {@link KeyFile}.
 *
 * <p>The file is looked at once a second on a thread of its own; when it has changed, the new keys count, and sessions of keys
 * that are gone are closed by whoever owns them. A changed file that cannot be read leaves the keys as they were.
 */
public final class KeyAuthenticator implements Authenticator, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyAuthenticator.class);
    private static final long LOOK_INTERVAL_MS = 1_000;

    private final Path file;
    /** Compared with when there is no such key, so that the time tells nothing of which names there are. */
    private final ApiKey nobody =
            ApiKey.make("nobody", Role.READ, new SecureRandom()).key();

    private final ScheduledExecutorService looking;
    private volatile Keys keys;

    /** Whom a key stands for. The same object as long as the key is the same, so that a new key of an old name is somebody else's. */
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
     * Reads a file and goes on looking at it.
     *
     * @throws GrapeException INVALID_CONFIGURATION if it cannot be read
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

    /** Takes a changed file in. */
    void look() {
        Keys held = keys;
        try {
            if (!changed(file).equals(held.changed())) {
                Keys next = read(file, held);
                keys = next;
                LOG.info("keys read file={} keys={}", file, next.byName().size());
            }
        } catch (GrapeException unreadable) {
            LOG.error("keys kept as they were file={} text={}", file, unreadable.getMessage());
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
    @SuppressWarnings("ReferenceEquality") // of the same key, and not of another one with its name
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
