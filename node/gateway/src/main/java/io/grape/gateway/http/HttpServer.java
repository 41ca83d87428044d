package io.grape.gateway.http;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.GatewaySettings;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Serves a route table with Jetty. Thread-safe. */
public final class HttpServer implements AutoCloseable {
    /** Jetty's threads only accept connections and wait for sockets. */
    private static final int MAX_THREADS = 16;

    private static final int MAX_PENDING_ACCEPTS = 32;

    private final Server server;
    private final RequestThreads requests;
    private final int port;

    private HttpServer(Server server, RequestThreads requests, int port) {
        this.requests = requests;
        this.server = server;
        this.port = port;
    }

    /**
     * Binds the port and starts serving.
     *
     * @throws GrapeException with {@code PORT_IN_USE}
     */
    public static HttpServer start(GatewaySettings settings, Backend backend, List<Route> routes) {
        QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, 2);
        threads.setName("grape-http");
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        RequestThreads requests = new RequestThreads();
        threads.setVirtualThreadsExecutor(requests);
        Server server = new Server(threads);
        SlowClientMonitor slowClients =
                new SlowClientMonitor(server.getScheduler(), settings.limits().clientTimeout(), backend.connections());
        HangUpMonitor hangUps = new HangUpMonitor(server.getScheduler());
        ServerConnector connector = connector(server, settings, slowClients);
        server.addConnector(connector);
        connector.getSelectorManager().addEventListener(new AcceptThrottle(new Semaphore(MAX_PENDING_ACCEPTS)));
        Dispatcher dispatcher = new Dispatcher(settings, backend, new Router(routes), slowClients, hangUps);
        server.setHandler(dispatcher);
        server.setErrorHandler(dispatcher::sendProtocolError);
        try {
            connector.open();
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.PORT_IN_USE,
                    "cannot listen on " + settings.url(settings.httpPort()) + " ("
                            + Objects.requireNonNullElse(ex.getCause(), ex).getMessage()
                            + "); choose an address of this machine (http.host), and a free port that this user may bind with --http-port (http.port)",
                    ex);
        }
        LifeCycle.start(server);
        slowClients.run();
        hangUps.run();
        return new HttpServer(server, requests, connector.getLocalPort());
    }

    private static ServerConnector connector(Server server, GatewaySettings settings, SlowClientMonitor slowClients) {
        HttpConfiguration config = new HttpConfiguration();
        config.setSendServerVersion(false);
        config.setRequestHeaderSize(Backend.MAX_HEADER_BYTES);
        // Names may contain any character. Router splits the raw path before decoding it, so no path is ambiguous.
        config.setUriCompliance(UriCompliance.UNSAFE);

        // The cache takes about 100 KiB per connection.
        config.setHeaderCacheSize(0);
        config.addCustomizer(new SecureRequestCustomizer(false));
        HttpConnectionFactory http = new HttpConnectionFactory(config);
        http.addBean(slowClients);
        ConnectionFactory[] protocols = settings.tls() == null
                ? new ConnectionFactory[] {http}
                : new ConnectionFactory[] {new SslConnectionFactory(tls(settings.tls()), http.getProtocol()), http};
        ServerConnector connector = new ServerConnector(server, 1, 1, protocols) {
            @Override
            protected SocketChannelEndPoint newEndPoint(
                    SocketChannel channel, ManagedSelector selector, SelectionKey key) {
                return RequestThreads.newEndPoint(channel, selector, key, getScheduler());
            }
        };
        connector.setHost(settings.host());
        connector.setPort(settings.httpPort());
        connector.setAcceptQueueSize(settings.limits().maxConnections());
        // SlowClientMonitor takes the place of the idle timeout.
        connector.setIdleTimeout(0);
        return connector;
    }

    private static SslContextFactory.Server tls(KeyManager keys) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keys}, null, null);
            SslContextFactory.Server factory = new SslContextFactory.Server();
            factory.setSslContext(context);
            return factory;
        } catch (GeneralSecurityException ex) {
            throw new IllegalStateException("the JDK does not provide TLS", ex);
        }
    }

    /** Keeps a burst from exhausting the descriptors, which sockets hold before the connection limit counts them. */
    private record AcceptThrottle(Semaphore permits) implements SelectorManager.AcceptListener {
        @Override
        public void onAccepting(SelectableChannel channel) {
            try {
                permits.acquire();
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onAccepted(SelectableChannel channel) {
            permits.release();
        }

        @Override
        public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
            permits.release();
        }
    }

    /** Returns the bound port. */
    public int port() {
        return port;
    }

    @Override
    public void close() {
        LifeCycle.stop(server);
        requests.close();
    }
}
