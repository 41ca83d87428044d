package io.grape.gateway;

import io.grape.client.ClientConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.GatewaySettings;
import io.grape.gateway.core.Host;
import io.grape.gateway.http.Route;
import io.grape.gateway.relay.Relay;
import io.grape.model.key.ShardKey;
import io.grape.node.GrapeNode;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.security.ApiKey;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.security.KeyAuthenticator;
import io.grape.server.security.KeyFile;
import io.grape.server.security.SigningSecret;
import io.grape.server.security.TokenAuthenticator;
import io.grape.server.status.StatusPages;
import io.grape.shards.health.ShardView;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/** Real nodes in this process, each with a gateway on free loopback ports. */
public final class TestCluster implements AutoCloseable {
    static final String SECRET = "signs-tokens";

    private static TestCluster shared;

    private final List<GrapeNode> nodes = new ArrayList<>();
    private final List<Gateway> gateways = new ArrayList<>();
    private final Map<Role, String> keys = new EnumMap<>(Role.class);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Authenticator authenticator;
    private final ApiKey.Generated scoped = ApiKey.generate("tenant", Role.ADMIN, List.of("mine*"), new SecureRandom());

    private final ApiKey.Generated neighbour =
            ApiKey.generate("neighbour", Role.ADMIN, List.of("theirs*"), new SecureRandom());

    private final ApiKey.Generated ann = ApiKey.generate("ann", Role.WRITE, new SecureRandom());

    /** Returns one node without keys that lives as long as the JVM. Use unique collection names, and do not close it. */
    public static synchronized TestCluster shared() {
        if (shared == null) {
            Path directory = org.assertj.core.util.Files.newTemporaryFolder().toPath();
            shared = start(directory, 1, false);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                shared.close();
                IoUtil.delete(directory.toFile(), true);
            }));
        }
        return shared;
    }

    /** Starts nodes without waiting for a leader. A secured cluster has a key per role in {@code directory/keys}. */
    public static TestCluster start(Path directory, int size, boolean secured) {
        return start(directory, size, 3, secured);
    }

    /** Starts nodes whose data groups have at most that many replicas. Node N reads its keys through the link {@code keysN}. */
    public static TestCluster start(Path directory, int size, int replicas, boolean secured) {
        return start(directory, size, replicas, secured, "{}");
    }

    /** Like the other overloads, with the {@code limits} section of the configuration. */
    public static TestCluster start(Path directory, int size, int replicas, boolean secured, String limits) {
        return start(directory, size, replicas, secured, _ -> "limits: " + limits);
    }

    /** Like the other overloads, with further sections of the configuration by node id. */
    public static TestCluster start(
            Path directory, int size, int replicas, boolean secured, IntFunction<String> sections) {
        TestCluster cluster = new TestCluster();
        try {
            Path keysFile = secured ? cluster.createKeys(directory.resolve("keys")) : null;
            List<Integer> ports = FreePorts.find(size);
            String members = IntStream.range(0, size)
                    .mapToObj(id -> "{id: " + id + ", endpoint: 'localhost:" + ports.get(id) + "'}")
                    .collect(Collectors.joining(", "));
            for (int id = 0; id < size; id++) {
                Path file = Files.writeString(
                        directory.resolve("node" + id + ".yaml"),
                        """
        node: {id: %d}
        cluster: {groups: per-node, members: [%s], replicas: %d}
        data: {directory: '%s'}
        journal: {segment-mib: 16}
        sync: {policy: none}
        http: {enabled: false}
        %s
        """.formatted(id, members, replicas, directory.resolve("data" + id), sections.apply(id))
                                + (secured
                                        ? "security: {keys-file: '"
                                                + Files.createSymbolicLink(directory.resolve("keys" + id), keysFile)
                                                + "'}"
                                        : ""));
                cluster.nodes.add(GrapeNode.launch(NodeConfigFile.load(file, Map.of())));
                cluster.gateways.add(Gateway.start(TestSettings.loopback(), cluster.host(id)));
            }
            for (GrapeNode node : cluster.nodes) {
                Wait.until(
                        "the node to be ready",
                        () -> node.statusPages().get("/readyz", "").status() == 200);
            }
            return cluster;
        } catch (IOException | RuntimeException ex) {
            cluster.close();
            throw new IllegalStateException(ex);
        }
    }

    private Path createKeys(Path file) throws IOException {
        List<ApiKey> stored = new ArrayList<>(
                List.of(scoped.key(), neighbour.key(), ann.key().limitedTo(List.of(ShardKey.of("ann")))));
        for (Role role : Role.values()) {
            ApiKey.Generated key = ApiKey.generate(role.name().toLowerCase(Locale.ROOT), role, new SecureRandom());
            keys.put(role, key.token());
            stored.add(key.key());
        }
        KeyFile.write(file, stored, new SigningSecret(SECRET));
        authenticator =
                new TokenAuthenticator(KeyAuthenticator.open(file, AuditLog.disabled()), System::currentTimeMillis);
        return file;
    }

    /** Returns a node as a host, on which a test can start another gateway with its own settings. */
    public Host host(int id) {
        return new NodeHost(id);
    }

    private final class NodeHost implements Host {
        private final int id;

        NodeHost(int id) {
            this.id = id;
        }

        @Override
        public String version() {
            return "test";
        }

        @Override
        public Map<Integer, String> memberEndpoints() {
            return node(id).memberEndpoints();
        }

        @Override
        public int nodeId() {
            return id;
        }

        @Override
        public ShardView shards() {
            return node(id).statusPages().shardView();
        }

        @Override
        public Principal authenticate(String key) {
            return authenticator == null
                    ? Principal.ANONYMOUS
                    : authenticator.authenticate(key.getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        public Optional<GrapeException> explainRejection(String key) {
            return authenticator.explainRejection(key.getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        public void onDenied(Principal caller, String request, ErrorCode reason) {}

        @Override
        public void onSnapshotOperation(Principal caller, String action, String target) {}

        @Override
        public Path snapshotDirectory() {
            return node(id).config().dataDirectory().resolve("snapshots");
        }

        @Override
        public Path sampleFile() {
            return Path.of("../../data/glove-20k.gvec");
        }

        @Override
        public long minFreeBytes() {
            return 0;
        }

        @Override
        public void onRequest(String protocol, String route, String status, String collection, long durationNs) {
            node(id).apiMetrics().record(protocol, route, status, collection, durationNs);
        }

        @Override
        public void onShed() {
            node(id).countShedRead();
        }

        @Override
        public ClientConfig.Builder clientConfig() {
            return node(id).clientConfig();
        }

        @Override
        public Host.Page page(String path, String query) {
            StatusPages.Page page = node(id).statusPages().get(path, query);
            return new Host.Page(page.status(), page.contentType(), page.body());
        }
    }

    /** Returns the route table of a gateway. */
    List<Route> routes() {
        GatewaySettings.Limits limits = GatewaySettings.Limits.defaults();
        return Gateway.routes(new Backend(host(0), limits), new Relay(host(0), limits));
    }

    public GrapeNode node(int id) {
        return nodes.get(id);
    }

    public Gateway gateway(int id) {
        return gateways.get(id);
    }

    /** Returns the key with a role, or an empty string if the cluster is not secured. */
    public String key(Role role) {
        return keys.getOrDefault(role, "");
    }

    /** Returns an admin key for the collections whose names start with "mine". */
    public String scopedKey() {
        return scoped.token();
    }

    /** Returns an admin key for the collections whose names start with "theirs". */
    public String neighbourKey() {
        return neighbour.token();
    }

    /** Returns a write key for the shard key "ann" of every collection. */
    public String annsKey() {
        return ann.token();
    }

    /** Returns a token that every secured cluster accepts. Single quotes in the claims stand for double ones. */
    public static String token(String claims) {
        try {
            Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
            String text = "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9."
                    + base64.encodeToString(claims.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(SECRET.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            return text + "." + base64.encodeToString(mac.doFinal(text.getBytes(StandardCharsets.US_ASCII)));
        } catch (GeneralSecurityException ex) {
            throw new AssertionError(ex);
        }
    }

    /** Sends a request with the admin key to node 0. */
    public HttpResponse<String> send(String method, String path, String body) {
        return send(gateway(0), key(Role.ADMIN), method, path, body);
    }

    public HttpResponse<String> send(Gateway gateway, String key, String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(gateway.httpUrl() + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!key.isEmpty()) {
            request.header("api-key", key);
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    /** Returns the sum of node 0's series whose line starts with the name and contains all the parts. */
    public double metric(String name, String... parts) {
        return node(0).statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name) && Stream.of(parts).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** Stops a node and its gateway. */
    public void stop(int id) {
        gateway(id).close();
        node(id).close();
    }

    @Override
    public void close() {
        http.shutdownNow();
        gateways.forEach(Gateway::close);
        nodes.forEach(GrapeNode::close);
        CloseHelper.close(authenticator);
    }
}
