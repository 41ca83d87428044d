package io.grape.benchmarks.stores;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Locates and starts other databases, as a picocli mixin. Each method takes an empty directory, and returns null if the
 * peer is not installed or does not support the dataset. Not thread-safe.
 */
public final class Peers {
    /** Size of a peer's candidate list until it is tuned. */
    public static final int DEFAULT_EF = 128;

    @Option(
            names = "--postgres",
            paramLabel = "DIR",
            description = "Directory of postgres and initdb, if not on the PATH.")
    private @Nullable Path postgres;

    @Option(
            names = "--redis",
            paramLabel = "DIR",
            description = "Directory of redis-server 8.2 or later, if not on the PATH.")
    private @Nullable Path redis;

    /** Starts Redis. */
    public @Nullable StreamingStore streamingRedis(Path home, VectorSet set) throws IOException {
        return redis(home, set);
    }

    /** Starts PostgreSQL with an index on its empty table. */
    public @Nullable StreamingStore streamingPostgres(Path home, VectorSet set) throws IOException {
        PostgresStore store = postgres(home, set);
        return store == null ? null : store.indexIncrementally();
    }

    /** Starts OpenSearch from the directory {@code bin}, or from the PATH if that is null. */
    public static @Nullable StreamingStore streamingOpenSearch(@Nullable Path bin, Path home, VectorSet set)
            throws IOException {
        Path program = Subprocess.find("opensearch", bin);
        return program == null ? null : OpenSearchStore.start(program, home, set);
    }

    @Nullable
    RedisStore redis(Path home, VectorSet set) throws IOException {
        Path program = Subprocess.find("redis-server", redis);
        return program == null || !set.isAngular() ? null : RedisStore.start(program, home);
    }

    @Nullable
    PostgresStore postgres(Path home, VectorSet set) throws IOException {
        Path program = Subprocess.find("postgres", postgres);
        return program == null ? null : PostgresStore.start(program, home, set.dimension(), set.isAngular());
    }

    /** Some servers refuse to run as root, in which case the directory and the command are given to {@code nobody}. */
    static List<String> unprivileged(Path directory, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if ("root".equals(System.getProperty("user.name"))) {
            Subprocess.run("chown", "-R", "nobody", directory.toString());
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        command.addAll(List.of(arguments));
        return command;
    }
}
