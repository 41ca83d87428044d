package io.grape.server.http;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.server.metrics.ShardView;
import io.grape.server.security.Authenticator;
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
 * The node's HTTP server: the JDK's, with a bounded number of connections.
 *
 * <p>Each request has a thread of its own, for one that never ends keeps its thread, and probes must be answered meanwhile.
 *
 * <p>It is opened before the node recovers its journal, so that probes are answered from the first moment, and closed last.
 */
public final class HttpEndpoint implements AutoCloseable {
    /** What may be asked for. */
    static final String PAGES = "/metrics, /metrics/shards, /livez, /readyz, /startupz, /cluster/health, /shards, "
            + "/shards/{id} and /migrations";

    private static final int BACKLOG = 64;

    private final HttpServer server;
    private final ExecutorService threads;
    private final boolean isSecure;

    /**
     * What is served.
     *
     * @param nodeId   this node
     * @param health   probes
     * @param registry metrics
     * @param shards   as known here; null while the node starts
     * @param keys     who may see more than the probes; null for everybody
     */
    public record Served(
            int nodeId,
            NodeHealth health,
            PrometheusRegistry registry,
            Supplier<@Nullable ShardView> shards,
            @Nullable Authenticator keys) {}

    private HttpEndpoint(HttpServer server, ExecutorService threads, boolean isSecure) {
        this.server = server;
        this.threads = threads;
        this.isSecure = isSecure;
    }

    /**
     * Opens the server.
     *
     * @param port     of the node, for settings that name none
     * @param served   what is served
     * @throws GrapeException PORT_IN_USE; INVALID_CONFIGURATION for a key store that cannot be used
     */
    public static HttpEndpoint open(HttpSettings settings, int port, Served served) {
        limitConnections();
        InetSocketAddress address = new InetSocketAddress(
                settings.host(), settings.port() == HttpSettings.PORT_OF_NODE ? port : settings.port());
        HttpServer server = bind(settings, address);
        // Not virtual ones: for those the JDK's writer begins small and is copied for every word, 24 MB for a page of
        // metrics.
        ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform()
                .daemon()
                .name("grape-" + served.nodeId() + "-http-", 1)
                .factory());
        server.setExecutor(threads);
        addPages(server, served);
        server.start();
        return new HttpEndpoint(server, threads, settings.isSecure());
    }

    private static void addPages(HttpServer server, Served served) {
        Pages pages = new Pages(served.nodeId(), served.health(), served.shards());
        MetricsPage metrics = new MetricsPage(served.registry());
        HttpHandler noOther = new JsonPage("/metrics/shards", pages::busiest);
        Authenticator keys = served.keys();
        Filter turn = new TurnFilter();
        List<Filter> filters = keys == null ? List.of(turn) : List.of(new KeyFilter(keys), turn);
        server.createContext(
                        "/metrics",
                        exchange -> (exchange.getRequestURI().getPath().equals("/metrics") ? metrics : noOther)
                                .handle(exchange))
                .getFilters()
                .addAll(filters);
        // Probes ask for no key and wait for nobody: who asks them has none, and they tell little.
        page(server, "/livez", pages::live, List.of());
        page(server, "/readyz", pages::ready, List.of());
        page(server, "/startupz", pages::started, List.of());
        page(server, "/cluster/health", pages::cluster, filters);
        page(server, "/shards", pages::shards, filters);
        page(server, "/shards/", pages::shard, filters);
        page(server, "/migrations", pages::migrations, filters);
        // Whatever else is asked for ends here, and is told what there is.
        page(server, "/", (rest, query, json) -> Pages.unknown(json), filters);
    }

    private static void page(HttpServer server, String path, JsonPage.Content content, List<Filter> filters) {
        server.createContext(path, new JsonPage(path, content)).getFilters().addAll(filters);
    }

    private static HttpServer bind(HttpSettings settings, InetSocketAddress address) {
        if (address.isUnresolved()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "http.host: '" + settings.host() + "' is unknown");
        }
        try {
            if (!settings.isSecure()) {
                return HttpServer.create(address, BACKLOG);
            }
            // Before the port is taken, which nobody would give back.
            HttpsConfigurator certificate = new HttpsConfigurator(KeyStores.context(settings));
            HttpsServer secure = HttpsServer.create(address, BACKLOG);
            secure.setHttpsConfigurator(certificate);
            return secure;
        } catch (BindException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.PORT_IN_USE,
                    "the HTTP server cannot listen on TCP " + address + ": " + ex.getMessage()
                            + "; set http.port, or http.enabled: false",
                    ex);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "the HTTP server cannot listen on " + address + ": " + ex,
                    ex);
        }
    }

    /** The JDK's server reads its limits from system properties, once in a process; what an operator has set stays. */
    private static void limitConnections() {
        setUnlessSet("jdk.httpserver.maxConnections", "256");
        setUnlessSet("sun.net.httpserver.maxIdleConnections", "32");
        setUnlessSet("sun.net.httpserver.maxReqTime", "10");
        setUnlessSet("sun.net.httpserver.maxRspTime", "30");
    }

    private static void setUnlessSet(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /** Returns where it listens, for example {@code http://127.0.0.1:9410}. */
    public String url() {
        InetSocketAddress address = server.getAddress();
        String host = address.getAddress().getHostAddress();
        String shown = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
        return (isSecure ? "https://" : "http://") + shown + ":" + address.getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
