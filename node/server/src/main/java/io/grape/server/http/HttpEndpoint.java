package io.grape.server.http;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.IoErrors;
import io.grape.server.security.Authenticator;
import io.grape.shards.health.ShardView;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's HTTP server, built on the JDK server with a bounded number of connections.
 *
 * <p>Each request runs on its own thread, so a stalled request cannot block health probes. The server opens before
 * journal recovery, so that probes work during startup, and closes last.
 */
public final class HttpEndpoint implements AutoCloseable {
    /** The available paths, as listed in 404 responses. */
    static final String PATHS = "/metrics, /metrics/shards, /livez, /readyz, /startupz, /cluster/health, /shards, "
            + "/shards/{id} and /migrations";

    private static final int BACKLOG = 64;

    private final HttpServer server;
    private final ExecutorService executor;
    private final boolean isSecure;

    /**
     * The server's data sources and access control.
     *
     * @param nodeId local node id
     * @param health state reported by the probes
     * @param registry Prometheus metrics
     * @param shards supplies the local view of the shards, or null during startup
     * @param authenticator authenticates all requests except probes; null disables authentication
     */
    public record Context(
            int nodeId,
            NodeHealth health,
            PrometheusRegistry registry,
            Supplier<@Nullable ShardView> shards,
            @Nullable Authenticator authenticator) {}

    private HttpEndpoint(HttpServer server, ExecutorService executor, boolean isSecure) {
        this.server = server;
        this.executor = executor;
        this.isSecure = isSecure;
    }

    /**
     * Binds and starts the server.
     *
     * @param port the node's port number, used if the settings specify none
     * @param context the data sources
     * @throws GrapeException with {@code PORT_IN_USE} if the port cannot be bound, or {@code INVALID_CONFIGURATION}
     *     if the host or key store is unusable
     */
    public static HttpEndpoint open(HttpSettings settings, int port, Context context) {
        limitConnections();
        InetSocketAddress address = new InetSocketAddress(
                settings.host(), settings.port() == HttpSettings.USE_NODE_PORT ? port : settings.port());
        HttpServer server = bind(settings, address);
        // Use platform threads: on virtual threads the JDK's writer repeatedly regrows its buffer, allocating about 24
        // MB per scrape.
        ExecutorService executor = Executors.newThreadPerTaskExecutor(Thread.ofPlatform()
                .daemon()
                .name("grape-" + context.nodeId() + "-http-", 1)
                .factory());
        server.setExecutor(executor);
        addPages(server, context);
        server.start();
        return new HttpEndpoint(server, executor, settings.isSecure());
    }

    private static void addPages(HttpServer server, Context context) {
        StatusPages pages = new StatusPages(context.nodeId(), context.health(), context.shards());
        MetricsPage metrics = new MetricsPage(context.registry());
        HttpHandler shardMetrics = new JsonPage("/metrics/shards", pages::busiestShards);
        Authenticator authenticator = context.authenticator();
        Filter concurrencyLimit = new ConcurrencyLimitFilter();
        List<Filter> filters = authenticator == null
                ? List.of(concurrencyLimit)
                : List.of(new ApiKeyFilter(authenticator), concurrencyLimit);
        server.createContext(
                        "/metrics",
                        exchange -> (exchange.getRequestURI().getPath().equals("/metrics") ? metrics : shardMetrics)
                                .handle(exchange))
                .getFilters()
                .addAll(filters);
        // Probes bypass authentication and the concurrency limit: supervisors have no API key, and probes expose
        // little.
        addPage(server, "/livez", pages::liveness, List.of());
        addPage(server, "/readyz", pages::readiness, List.of());
        addPage(server, "/startupz", pages::startup, List.of());
        addPage(server, "/cluster/health", pages::cluster, filters);
        addPage(server, "/shards", pages::shards, filters);
        addPage(server, "/shards/", pages::shard, filters);
        addPage(server, "/migrations", pages::migrations, filters);
        // Any other path returns 404 with a list of the valid paths.
        addPage(server, "/", (subPath, query, json) -> StatusPages.notFound(json), filters);
    }

    private static void addPage(HttpServer server, String path, JsonPage.Renderer content, List<Filter> filters) {
        server.createContext(path, new JsonPage(path, content)).getFilters().addAll(filters);
    }

    private static HttpServer bind(HttpSettings settings, InetSocketAddress address) {
        if (address.isUnresolved()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "http.host: cannot resolve '" + settings.host() + "'");
        }
        try {
            if (!settings.isSecure()) {
                return HttpServer.create(address, BACKLOG);
            }
            // Load the certificate before binding, so that a failure does not leak the port.
            HttpsConfigurator configurator = new HttpsConfigurator(KeyStores.createSslContext(settings));
            HttpsServer httpsServer = HttpsServer.create(address, BACKLOG);
            httpsServer.setHttpsConfigurator(configurator);
            return httpsServer;
        } catch (BindException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.PORT_IN_USE,
                    "the HTTP server cannot listen on TCP " + address + ": " + ex.getMessage()
                            + "; change http.port or set http.enabled: false",
                    ex);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "the HTTP server cannot listen on " + address + ": " + IoErrors.reason(ex),
                    ex);
        }
    }

    /**
     * The JDK server reads its limits from system properties once per process. Values set by the operator take
     * precedence.
     */
    private static void limitConnections() {
        setIfAbsent("jdk.httpserver.maxConnections", "256");
        setIfAbsent("sun.net.httpserver.maxIdleConnections", "32");
        setIfAbsent("sun.net.httpserver.maxReqTime", "10");
        setIfAbsent("sun.net.httpserver.maxRspTime", "30");
    }

    private static void setIfAbsent(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /** Returns the base URL, for example {@code http://127.0.0.1:9410}. */
    public String url() {
        InetSocketAddress address = server.getAddress();
        String host = address.getAddress().getHostAddress();
        String urlHost = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
        return (isSecure ? "https://" : "http://") + urlHost + ":" + address.getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        executor.shutdownNow();
    }
}
