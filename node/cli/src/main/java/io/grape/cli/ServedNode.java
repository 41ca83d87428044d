package io.grape.cli;

import io.grape.client.ClientConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.gateway.Gateway;
import io.grape.gateway.core.GatewaySettings;
import io.grape.gateway.core.Host;
import io.grape.node.DataDirectory;
import io.grape.node.ExposureCheck;
import io.grape.node.GrapeNode;
import io.grape.node.NodeEnvironment;
import io.grape.node.config.HttpSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.SecuritySettings;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.status.NodeHealth;
import io.grape.server.status.StatusPages;
import io.grape.shards.health.ShardView;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.net.ssl.KeyManager;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** A node together with its gateway, unless that is disabled. Thread-safe. */
public final class ServedNode implements Host, AutoCloseable {
    private static final int HTTP_PORT = 6333;
    private static final int GRPC_PORT = 6334;

    private final int nodeId;
    private final Path snapshotDirectory;
    private final long minFreeBytes;
    private final Authenticator keys;
    private final AuditLog audit = AuditLog.create(System::nanoTime);
    private volatile StatusPages pages;
    private volatile @Nullable GrapeNode node;
    private volatile CompletableFuture<Optional<Gateway>> gateway = CompletableFuture.completedFuture(Optional.empty());

    private ServedNode(NodeConfig config, Authenticator keys) {
        this.nodeId = config.nodeId();
        this.snapshotDirectory = config.dataDirectory().resolve(DataDirectory.SNAPSHOTS);
        this.minFreeBytes = (long) config.journal().minFreeMib() << 20;
        this.keys = keys;
        this.pages = StatusPages.starting(nodeId);
    }

    static ServedNode launch(NodeConfig config, BootstrapPolicy bootstrapPolicy) {
        return launch(config, bootstrapPolicy, NodeEnvironment.DEFAULT);
    }

    /** Starts the node. The gateway starts beside it, so that probes answer during recovery and Raft does not wait. */
    public static ServedNode launch(NodeConfig config, BootstrapPolicy bootstrapPolicy, NodeEnvironment environment) {
        return launch(config, bootstrapPolicy, environment, false);
    }

    /** Starts a node that is not ready until the caller completes {@link GrapeNode#setWarmUpPercent}. */
    static ServedNode launchCold(NodeConfig config, BootstrapPolicy bootstrapPolicy) {
        return launch(config, bootstrapPolicy, NodeEnvironment.DEFAULT, true);
    }

    private static ServedNode launch(
            NodeConfig config, BootstrapPolicy bootstrapPolicy, NodeEnvironment environment, boolean isCold) {
        checkExposure(config, config.bindEndpoint());
        ServedNode served =
                new ServedNode(config, config.operation().security().openAuthenticator(AuditLog.disabled()));
        try {
            if (config.operation().http().enabled()) {
                GatewaySettings settings = settings(config);
                served.gateway = CompletableFuture.supplyAsync(
                        () -> Optional.of(Gateway.start(settings, served)),
                        task -> Thread.ofPlatform().name("grape-gateway-start").start(task));
            }
            GrapeNode node = GrapeNode.launch(config, bootstrapPolicy, environment.withLoadListener(() -> {
                served.pages.markLoading();
                environment.loadListener().run();
            }));
            node.setWarmUpPercent(isCold ? 0 : NodeHealth.WARM);
            served.node = node;
            served.pages = node.statusPages();
            return served;
        } catch (RuntimeException | Error ex) {
            served.close();
            throw ex;
        }
    }

    /** Throws if any port would be exposed by accident. Warnings are left to the node's launch. */
    static void checkExposure(NodeConfig config, String bindEndpoint) {
        ExposureCheck.run(config, bindEndpoint);
        if (config.operation().http().enabled()) {
            Gateway.checkExposure(
                    settings(config), config.operation().security().requiresKeys());
        }
    }

    static GatewaySettings settings(NodeConfig config) {
        HttpSettings http = config.operation().http();
        boolean hasDefaultPort = config.port() == NodeConfig.DEFAULT_PORT;
        int httpPort = http.port();
        if (httpPort == HttpSettings.AUTOMATIC) {
            // The number of the UDP port is unique on this machine and survives restarts.
            httpPort = hasDefaultPort
                    ? HTTP_PORT
                    : config.port() != http.grpcPort() && isFree(http.host(), config.port()) ? config.port() : 0;
        }
        int grpcPort = http.grpcPort() != HttpSettings.AUTOMATIC ? http.grpcPort() : hasDefaultPort ? GRPC_PORT : 0;
        SecuritySettings security = config.operation().security();
        TlsFiles files = security.httpTls() != null ? security.httpTls() : security.tlsFor(config.endpoint());
        KeyManager tls = files == null || http.plainText()
                ? null
                : TlsContext.load(files, System::nanoTime).keyManager();
        return new GatewaySettings(
                http.host(),
                httpPort,
                grpcPort,
                tls,
                security.insecure(),
                http.allowedHosts(),
                http.allowedOrigins(),
                GatewaySettings.Limits.defaults());
    }

    private static boolean isFree(String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(host, port));
            return true;
        } catch (IOException ex) {
            return false;
        }
    }

    /** Returns the running node. */
    public GrapeNode node() {
        return Objects.requireNonNull(node);
    }

    /** Waits until the gateway listens, and throws the reason if it cannot. */
    public Optional<Gateway> awaitGateway() {
        try {
            return gateway.join();
        } catch (CompletionException ex) {
            throw ex.getCause() instanceof GrapeException cause ? cause : ex;
        }
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public Map<Integer, String> memberEndpoints() {
        return node == null ? Map.of() : node().memberEndpoints();
    }

    @Override
    public String version() {
        return GrapeNode.version();
    }

    @Override
    public @Nullable ShardView shards() {
        return pages.shardView();
    }

    @Override
    public @Nullable Principal authenticate(String key) {
        return keys.authenticate(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Optional<GrapeException> explainRejection(String key) {
        return keys.explainRejection(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void onDenied(Principal caller, String request, ErrorCode reason) {
        audit.record(caller, "REQUEST", request, reason);
        GrapeNode started = node;
        if (started != null && reason == ErrorCode.AUTHENTICATION_FAILED) {
            started.countAuthenticationFailure();
        }
    }

    @Override
    public void onSnapshotOperation(Principal caller, String action, String target) {
        audit.record(caller, action, target, ErrorCode.OK);
    }

    @Override
    public Path snapshotDirectory() {
        return snapshotDirectory;
    }

    @Override
    public Path sampleFile() {
        return GrapeHome.sampleFile();
    }

    @Override
    public long minFreeBytes() {
        return minFreeBytes;
    }

    @Override
    public void onRequest(String protocol, String route, String status, String collection, long durationNs) {
        GrapeNode started = node;
        if (started != null) {
            started.apiMetrics().record(protocol, route, status, collection, durationNs);
        }
    }

    @Override
    public void onShed() {
        GrapeNode started = node;
        if (started != null) {
            started.countShedRead();
        }
    }

    @Override
    public ClientConfig.@Nullable Builder clientConfig() {
        return node == null ? null : node().clientConfig();
    }

    @Override
    public Host.Page page(String path, String query) {
        StatusPages.Page page = pages.get(path, query);
        return new Host.Page(page.status(), page.contentType(), page.body());
    }

    @Override
    public synchronized void close() {
        // The gateway's client uses the node's media driver, so it stops first.
        CloseHelper.closeAll(gateway.exceptionally(_ -> Optional.empty()).join().orElse(null), node, keys);
    }
}
