package io.grape.cli;

import io.grape.cli.demo.cluster.ShutdownHook;
import io.grape.gateway.Exercise;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.QuietScope;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.security.ServerKey;
import io.grape.transport.FreePorts;
import io.grape.transport.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM load and compile the request code, by running an {@link Exercise} on a temporary node in this process.
 *
 * <p>That node shares no state with the real one. Its clients need a random key, its peers a certificate of a new CA,
 * and its files, including the media driver's, are in a private directory. An instance runs once.
 */
final class WarmUp {
    static final int ROUNDS = 40;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final long REQUIRED_SPACE_MIB = 256;
    private static final long REQUIRED_HEAP_MIB = 200;
    private static final long EXIT_TIMEOUT_SECONDS = 15;

    private final int rounds;
    private final Duration limit;
    private final boolean usesTls;
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean isCancelled;

    WarmUp(int rounds, Duration limit, boolean usesTls) {
        this.rounds = rounds;
        this.limit = limit;
        this.usesTls = usesTls;
    }

    /** Returns within the time limit. After a failure or a timeout, logs a warning and returns false. */
    boolean run() throws InterruptedException {
        // The last fifth of the time is for stopping the temporary node.
        long deadlineNs = System.nanoTime() + limit.toNanos() / 5 * 4;
        Thread.ofPlatform().name("grape-warm-up").daemon().start(() -> {
            try (QuietScope _ = QuietScope.open();
                    ShutdownHook _ = ShutdownHook.add("stop-warm-up", this::cancel)) {
                exercise(deadlineNs);
                finished.complete(true);
            } catch (Exception | Error ex) {
                finished.completeExceptionally(ex);
            }
        });
        try {
            return finished.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException ex) {
            LOG.warn("Warm-up failed, so the first requests will be slow: {}", ex.getMessage());
        } catch (TimeoutException _) {
            LOG.warn("Warm-up timed out, so the first requests will be slow: warm-up.max-s={}", limit.toSeconds());
        }
        return false;
    }

    /** Delays the exit of the process until the files are deleted. */
    private void cancel() {
        isCancelled = true;
        finished.exceptionally(_ -> false)
                .completeOnTimeout(false, EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private void exercise(long deadlineNs) throws IOException, GeneralSecurityException {
        // Running out of memory would end the process.
        long heapMib = Runtime.getRuntime().maxMemory() >> 20;
        if (heapMib < REQUIRED_HEAP_MIB) {
            throw new IllegalStateException(
                    "the heap has " + heapMib + " MiB, but " + REQUIRED_HEAP_MIB + " are needed; raise -Xmx");
        }
        List<Path> parents = List.of(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/dev/shm"));
        String key = UUID.randomUUID().toString();
        try (ScratchDirectory scratch = ScratchDirectory.create(parents, REQUIRED_SPACE_MIB);
                ServedNode node = ServedNode.launch(configure(scratch.files(), key), BootstrapPolicy.ALL_MEMBERS)) {
            Path ca = usesTls ? scratch.files().resolve("ca.pem") : null;
            Exercise.run(
                    node.awaitGateway().orElseThrow(),
                    key,
                    ca,
                    round -> round < rounds && !isCancelled && System.nanoTime() - deadlineNs < 0);
        }
    }

    /** Returns the configuration of the temporary node, and writes its certificates. */
    NodeConfig configure(Path directory, String key) throws IOException {
        DevelopmentCa.issue(directory, "node", List.of("127.0.0.1"));
        String driver = directory.resolve("aeron").toString().replace("'", "''");
        String yaml = """
                cluster: { shards: 16, members: [ { id: 0, endpoint: '127.0.0.1:%s' } ] }
                aeron: { directory: '%s' }
                http: { port: 0, grpc-port: 0, plain-text: %b }
                tls: { ca: ca.pem, certificate: node.pem, key: node.key }
                sync: { policy: none }
                journal: { segment-mib: 16, min-free-mib: 16 }
                threading: shared
                threads: { query-workers: 1 }
                index: { min-rows: 256, builders: 1 }
                """.formatted(FreePorts.find(1).getFirst(), driver, !usesTls);
        return NodeConfigFile.parse(yaml, directory, Map.of(ServerKey.VARIABLE, key));
    }
}
