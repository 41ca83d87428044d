package io.grape.benchmarks.qdrant;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * A blocking connection for requests that are already encoded. A client library would take a large share of a small machine
 * from the server that is being measured. Not thread-safe.
 */
public abstract sealed class Connection implements AutoCloseable permits HttpConnection, GrpcConnection {
    private static final int BUFFER_BYTES = 64 << 10;

    final URI url;
    final DataInputStream in;
    final DataOutputStream out;
    private final Socket socket;

    Connection(URI url, Duration timeout) {
        this.url = url;
        try {
            socket = new Socket(url.getHost(), url.getPort());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + url, e);
        }
    }

    /**
     * Sends a request and returns the body of its response.
     *
     * @param target the method and path of a REST request, or the full name of a gRPC method
     * @throws UncheckedIOException if the request fails, after which the connection must be closed
     */
    public final byte[] call(String target, byte[] body) {
        try {
            return exchange(target, body);
        } catch (IOException e) {
            throw new UncheckedIOException(target + " at " + url + ": " + e, e);
        }
    }

    abstract byte[] exchange(String target, byte[] body) throws IOException;

    /**
     * Sends requests over several connections, each one at a time, and returns their combined outcome. Throws on failure.
     *
     * @param request sends the next request; called by all connections
     * @param run runs the load of one connection to its end
     */
    public static Outcome send(
            int connections, Supplier<Connection> connect, Consumer<Connection> request, Function<Load, Outcome> run) {
        List<BackgroundTask<Outcome>> clients = Stream.generate(() -> BackgroundTask.call("connection", _ -> {
                    try (Connection connection = connect.get()) {
                        return run.apply(Load.serial(_ -> request.accept(connection)));
                    }
                }))
                .limit(connections)
                .toList();
        return clients.stream()
                .map(BackgroundTask::finish)
                .reduce(Outcome::beside)
                .orElseThrow()
                .requireSuccess();
    }

    @Override
    public final void close() {
        CloseHelper.close(socket);
    }
}
