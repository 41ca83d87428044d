package io.grape.benchmarks.qdrant;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.cli.demo.cluster.Await;
import io.grape.testbed.process.Subprocess;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Qdrant process with default settings, except that it listens only on loopback and sends no telemetry. */
public final class QdrantProcess implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final Subprocess process;
    private final ApiServer api;
    private final String peerUrl;

    private QdrantProcess(Subprocess process, List<Integer> ports) {
        this.process = process;
        this.api = new ApiServer(url(ports.get(0)), url(ports.get(1)), List.of(process.pid()));
        this.peerUrl = url(ports.get(2)).toString();
    }

    /** Starts a single server in a directory, and waits until it has loaded any data in its {@link #storage}. */
    public static QdrantProcess start(Path program, Path home) throws IOException {
        return start(program, home, false, null);
    }

    /** Starts a peer of the cluster that {@code first} belongs to, or of a new one if that is null. */
    public static QdrantProcess startPeer(Path program, Path home, @Nullable QdrantProcess first) throws IOException {
        return start(program, home, true, first);
    }

    private static QdrantProcess start(Path program, Path home, boolean isPeer, @Nullable QdrantProcess first)
            throws IOException {
        List<Integer> ports = FreePorts.find(3);
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/env",
                "--chdir=" + home,
                "QDRANT__TELEMETRY_DISABLED=true",
                "QDRANT__SERVICE__HOST=" + HOST,
                "QDRANT__SERVICE__HTTP_PORT=" + ports.get(0),
                "QDRANT__SERVICE__GRPC_PORT=" + ports.get(1),
                "QDRANT__CLUSTER__P2P__PORT=" + ports.get(2),
                "QDRANT__CLUSTER__ENABLED=" + isPeer,
                "QDRANT__STORAGE__STORAGE_PATH=" + storage(home).toAbsolutePath(),
                program.toAbsolutePath().toString()));
        if (isPeer) {
            command.add("--uri=" + url(ports.get(2)));
        }
        if (first != null) {
            command.add("--bootstrap=" + first.peerUrl);
        }
        QdrantProcess server = new QdrantProcess(
                Subprocess.start(command, home.resolve("qdrant.log")).awaitOutput("gRPC listening"), ports);
        try {
            Await.until("Qdrant to be ready", BenchCluster.TIMEOUT, server::isReady);
            return server;
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private static URI url(int port) {
        return URI.create("http://" + HOST + ":" + port);
    }

    private boolean isReady() {
        try (Connection connection = new HttpConnection(api.rest(), BenchCluster.TIMEOUT)) {
            connection.call("GET /readyz", new byte[0]);
            return true;
        } catch (UncheckedIOException unavailable) {
            return false;
        }
    }

    /** Returns the data directory of a server that is started in {@code home}. */
    public static Path storage(Path home) {
        return home.resolve("storage");
    }

    /** Returns the server's addresses. */
    public ApiServer api() {
        return api;
    }

    @Override
    public void close() {
        process.close();
    }
}
