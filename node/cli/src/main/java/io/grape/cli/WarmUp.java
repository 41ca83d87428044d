package io.grape.cli;

import io.grape.cli.demo.cluster.ShutdownHook;
import io.grape.gateway.Exercise;
import io.grape.gateway.Gateway;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.QuietScope;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.journal.SyncPolicy;
import io.grape.server.security.ServerKey;
import io.grape.transport.FreePorts;
import io.grape.transport.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM load and compile the request code, by running an {@link Exercise} on a temporary cluster in this process.
 *
 * <p>That cluster shares no state with the real node. Its clients need a random key, and its files, including the media
 * drivers', are in a private directory. An instance runs once.
 */
final class WarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final long REQUIRED_SPACE_MIB = 256;
    private static final long REQUIRED_HEAP_MIB = 200;
    private static final long EXIT_TIMEOUT_SECONDS = 15;

    private static final int PROGRESS_STEP = 20;

    /** The share of the time limit that is left for stopping the temporary nodes. */
    private static final double STOP_SHARE = 0.2;

    private final int rounds;
    private final Duration limit;
    private final Shape shape;
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean isCancelled;
    private int reportedPercent;

    /**
     * What the temporary cluster copies from the real node, because compiled code that meets another case is discarded.
     *
     * @param isReplicated whether to run a leader and a follower instead of one node
     * @param hasHttpTls whether REST and gRPC use TLS
     * @param hasPeerTls whether peers need a certificate, which then is one of a new CA
     */
    record Shape(boolean isReplicated, boolean hasHttpTls, boolean hasPeerTls, SyncPolicy sync) {
        static Shape of(NodeConfig config, Gateway gateway) {
            boolean isReplicated = config.members().size() > 1;
            boolean hasHttpTls = gateway.httpUrl().startsWith("https:");
            boolean hasPeerTls = hasHttpTls || config.operation().security().tlsCa() != null;
            return new Shape(isReplicated, hasHttpTls, hasPeerTls, config.syncPolicy());
        }

        /** Returns the number of rounds of a full warm-up. Those of a cluster are longer, and total 5,000 writes. */
        int rounds() {
            if (isReplicated) {
                return 20;
            }
            return hasProfiles() ? 10 : 40;
        }

        /** The launcher sets the property if its class cache has method profiles, but the JVM may still reject that cache. */
        private static boolean hasProfiles() {
            return Boolean.getBoolean("grape.cache.profiles")
                    && System.getProperty("java.vm.info", "").contains("sharing");
        }
    }

    WarmUp(int rounds, Duration limit, Shape shape) {
        this.rounds = rounds;
        this.limit = limit;
        this.shape = shape;
    }

    /**
     * Returns within the time limit. After a failure or a timeout, logs a warning and returns false.
     *
     * @param progress receives rising percentages below 100, on another thread
     */
    boolean run(IntConsumer progress) throws InterruptedException {
        long deadlineNs = System.nanoTime() + (long) (limit.toNanos() * (1 - STOP_SHARE));
        Thread.ofPlatform().name("grape-warm-up").daemon().start(() -> {
            try (QuietScope _ = QuietScope.open();
                    ShutdownHook _ = ShutdownHook.add("stop-warm-up", this::cancel)) {
                exercise(round -> continues(round, deadlineNs, progress));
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

    private boolean continues(int round, long deadlineNs, IntConsumer progress) {
        long remainingNs = deadlineNs - System.nanoTime();
        if (round >= rounds || isCancelled || remainingNs <= 0) {
            return false;
        }
        double share = Math.max((double) round / rounds, 1 - (double) remainingNs / limit.toNanos() - STOP_SHARE);
        int percent = (int) (100 * share) / PROGRESS_STEP * PROGRESS_STEP;
        if (percent > reportedPercent) {
            reportedPercent = percent;
            progress.accept(percent);
        }
        return true;
    }

    private void exercise(IntPredicate continues) throws IOException {
        // Running out of memory would end the process.
        long heapMib = Runtime.getRuntime().maxMemory() >> 20;
        if (heapMib < REQUIRED_HEAP_MIB) {
            throw new IllegalStateException(
                    "the heap has " + heapMib + " MiB, but " + REQUIRED_HEAP_MIB + " are needed; raise -Xmx");
        }
        List<Path> parents = List.of(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/dev/shm"));
        String key = UUID.randomUUID().toString();
        try (ScratchDirectory scratch = ScratchDirectory.create(parents, REQUIRED_SPACE_MIB)) {
            List<ServedNode> nodes = new ArrayList<>();
            try {
                configure(scratch.files(), key)
                        .forEach(config -> nodes.add(ServedNode.launch(config, BootstrapPolicy.ALL_MEMBERS)));
                Exercise.run(
                        nodes.stream()
                                .map(node -> node.awaitGateway().orElseThrow())
                                .toList(),
                        key,
                        shape.hasHttpTls() ? scratch.files().resolve("ca.pem") : null,
                        continues);
            } finally {
                CloseHelper.closeAll(nodes);
            }
        }
    }

    /** Returns the configurations of the temporary nodes, and writes their certificate. */
    List<NodeConfig> configure(Path directory, String key) throws IOException {
        if (shape.hasPeerTls()) {
            DevelopmentCa.issue(directory, "node", List.of("127.0.0.1"));
        }
        List<Integer> ports = FreePorts.find(shape.isReplicated() ? 2 : 1);
        String members = IntStream.range(0, ports.size())
                .mapToObj(id -> "{ id: %s, endpoint: '127.0.0.1:%s' }".formatted(id, ports.get(id)))
                .collect(Collectors.joining(", "));
        return IntStream.range(0, ports.size())
                .mapToObj(id ->
                        NodeConfigFile.parse(yaml(id, members, directory), directory, Map.of(ServerKey.VARIABLE, key)))
                .toList();
    }

    private String yaml(int nodeId, String members, Path directory) {
        String driver = directory.resolve("aeron-" + nodeId).toString().replace("'", "''");
        String tls = "tls: { ca: ca.pem, certificate: node.pem, key: node.key }";
        return """
                node: { id: %1$s }
                data: { directory: data-%1$s }
                cluster: { shards: 16, members: [ %2$s ] }
                aeron: { directory: '%3$s' }
                http: { port: 0, grpc-port: 0, plain-text: %4$b }
                sync: { policy: %5$s }
                journal: { segment-mib: 16, min-free-mib: 16 }
                threading: shared
                index: { min-rows: 256, builders: 1 }
                %6$s
                """.formatted(
                        nodeId,
                        members,
                        driver,
                        shape.hasPeerTls() && !shape.hasHttpTls(),
                        shape.sync().configName(),
                        shape.hasPeerTls() ? tls : "");
    }
}
