package io.grape.benchmarks.qdrant;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.JsonHttp;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.cli.demo.cluster.Await;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A server with Qdrant's API, which may be Grape. Thread-safe.
 *
 * @param rest base URL of the REST API
 * @param grpc URL of the gRPC API
 * @param pids its process, or none if that is unknown
 */
public record ApiServer(URI rest, URI grpc, List<Long> pids) {
    private static final Duration INDEX_TIMEOUT = Duration.ofHours(24);
    private static final double POLL_SECONDS = 0.25;
    private static final double QUIET_SHARE = 0.15;

    /** Qdrant is briefly green between two optimizations. */
    private static final double SETTLE_SECONDS = 4;

    /** Returns a node of a Grape cluster. */
    public static ApiServer of(BenchCluster cluster, int node) {
        var nodes = cluster.processes();
        return new ApiServer(
                URI.create(nodes.httpUrl(node)), URI.create(nodes.grpcUrl(node)), List.of(nodes.pid(node)));
    }

    /** Returns a running server, given its REST URL and optionally its gRPC URL, which by default has the next port. */
    public static ApiServer at(List<URI> urls) throws IOException {
        if (urls.size() > 2 || urls.stream().anyMatch(url -> !"http".equals(url.getScheme()) || url.getPort() < 0)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    urls + " is not a server; give http://HOST:PORT for REST, and optionally another for gRPC");
        }
        URI rest = URI.create("http://" + urls.getFirst().getAuthority());
        URI grpc =
                urls.size() == 2 ? urls.getLast() : URI.create("http://" + rest.getHost() + ":" + (rest.getPort() + 1));
        boolean isLocal = InetAddress.getByName(rest.getHost()).isLoopbackAddress();
        return new ApiServer(rest, grpc, isLocal ? ProcStat.listeningOn(rest.getPort()) : List.of());
    }

    /** Sends a REST request with at most one body, and returns its result. Throws unless the status is 200. */
    public JsonNode call(String method, String path, Object... body) {
        return JsonHttp.call(method, rest + path, body).path("result");
    }

    /** Returns the product and the version that the server reports. */
    public String version() {
        JsonNode root = JsonHttp.call("GET", rest + "/");
        return (root.path("title").asString("") + " " + root.path("version").asString("") + " "
                        + root.path("commit").asString(""))
                .strip();
    }

    /** Returns the CPU time of the server so far, or NaN if its process is unknown. */
    public double cpuSeconds() {
        return pids.isEmpty() ? Double.NaN : ProcStat.totalCpuSeconds(pids);
    }

    /** Returns a size in {@code /proc/PID/status}, such as {@code RssAnon}, or NaN if the process is unknown. */
    public double memoryMib(String field) {
        return pids.isEmpty() ? Double.NaN : ProcStat.field(ProcStat.read(pids.getFirst(), "status"), field) / 1024.0;
    }

    /** Returns whether this node knows a collection, and reports all its replicas as active. */
    public boolean hasActiveReplicas(String collection) {
        String path = "/collections/" + collection;
        return call("GET", path + "/exists").required("exists").asBoolean()
                && call("GET", path + "/cluster").findValuesAsString("state").stream()
                        .allMatch("Active"::equals);
    }

    /** Waits until a collection has been green for some time, and returns the seconds until it was last seen otherwise. */
    public double awaitIndexed(String collection) {
        long startNs = System.nanoTime();
        long[] lastBusyNs = {startNs};
        Await.until("indexing to finish", INDEX_TIMEOUT, () -> {
            BenchCluster.pause(POLL_SECONDS);
            if (!call("GET", "/collections/" + collection)
                    .required("status")
                    .asString()
                    .equals("green")) {
                lastBusyNs[0] = System.nanoTime();
            }
            return System.nanoTime() - lastBusyNs[0] >= SETTLE_SECONDS * 1e9;
        });
        return (lastBusyNs[0] - startNs) / 1e9;
    }

    /** Waits until the server is nearly idle, so that its background work does not slow another. */
    public void awaitQuiet() {
        Await.until("the server to become idle", INDEX_TIMEOUT, () -> {
            double before = cpuSeconds();
            BenchCluster.pause(POLL_SECONDS);
            return pids.isEmpty() || cpuSeconds() - before < QUIET_SHARE * POLL_SECONDS;
        });
    }
}
