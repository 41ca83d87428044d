package io.grape.gateway.core;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Where a gateway listens, and its limits.
 *
 * @param host bind address of both servers
 * @param httpPort TCP port for HTTP, or 0 for any free port
 * @param grpcPort TCP port for gRPC, or 0 for any free port
 * @param tls certificate for both servers, or null for plain text
 * @param insecure whether to listen beyond loopback even without authentication
 * @param allowedHosts further names under which browsers may reach a node without authentication
 * @param allowedOrigins other origins whose pages may call the HTTP server, or {@code *} for all
 * @param limits bounds on requests
 */
public record GatewaySettings(
        String host,
        int httpPort,
        int grpcPort,
        @Nullable KeyManager tls,
        boolean insecure,
        List<String> allowedHosts,
        List<String> allowedOrigins,
        Limits limits) {
    /**
     * Bounds on requests.
     *
     * @param maxBodyBytes maximum size of a request body or message, after decompression
     * @param maxRequests maximum number of requests that execute at once; others wait
     * @param maxConnections maximum number of connections to both servers together
     * @param memoryBytes heap for executing requests; HTTP bodies in transit may take half as much again, and
     *     requests that wait for an embedding model a quarter
     * @param clientTimeout how long a request may wait to start, and a client may stall a transfer
     */
    public record Limits(
            int maxBodyBytes, int maxRequests, int maxConnections, long memoryBytes, Duration clientTimeout) {
        /** An idle connection takes 3 to 8 KiB of heap in plain text, and up to 40 KiB with TLS. */
        private static final long IDLE_CONNECTION_BYTES = 32 << 10;

        private static final long MIN_RESERVED_DESCRIPTORS = 512;

        /** Returns the limits for this JVM's heap and descriptor limit. */
        public static Limits defaults() {
            long memoryBytes = Runtime.getRuntime().maxMemory() / 3;
            long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? unix.getMaxFileDescriptorCount()
                    : Integer.MAX_VALUE;
            // The node's own files must open however many clients connect.
            long spareDescriptors = descriptors - Math.max(MIN_RESERVED_DESCRIPTORS, descriptors / 4);
            int connections =
                    Math.clamp(Math.min(spareDescriptors, memoryBytes / IDLE_CONNECTION_BYTES), 32, Integer.MAX_VALUE);
            return new Limits(32 << 20, 128, connections, memoryBytes, Duration.ofSeconds(30));
        }
    }

    /** Returns the URL of a server that is bound to the given port. */
    public String url(int port) {
        return (tls == null ? "http://" : "https://")
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
