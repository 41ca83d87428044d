package io.grape.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.grape.codecs.Role;
import io.grape.gateway.Gateway;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import io.grape.server.security.ApiKey;
import io.grape.server.security.AuditLog;
import io.grape.server.security.KeyFile;
import io.grape.server.security.ServerKey;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Uses 1,000 keys on the gateway of a node that does not lead the metadata group. Each node has its own key file. */
@Tag("extended")
class ManyKeysSystemTest {
    private static final String SERVER_KEY = "chosen by the operator";
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
    private static final List<String> RECORDS = new CopyOnWriteArrayList<>();
    private static final AppenderBase<ILoggingEvent> APPENDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            RECORDS.add(event.getFormattedMessage());
        }
    };

    /** Key i is an admin of the collections whose names start with "c" and the parity of i. */
    private static final List<ApiKey.Generated> KEYS = IntStream.range(0, 1000)
            .mapToObj(i -> ApiKey.generate("k" + i, Role.ADMIN, List.of("c" + i % 2 + "*"), new SecureRandom()))
            .toList();

    private static final ApiKey.Generated CHANGING = ApiKey.generate("changing", Role.ADMIN, new SecureRandom());
    private static final ApiKey.Generated ANONYMOUS = ApiKey.generate("anonymous", Role.ADMIN, new SecureRandom());
    private static final List<ServedNode> NODES = new ArrayList<>();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private static Path directory;

    private static int leader;
    private static Gateway gateway;
    private static ManagedChannel channel;

    @BeforeAll
    static void start() throws IOException {
        String members = "{id: 0, endpoint: 'localhost:%d'}, {id: 1, endpoint: 'localhost:%d'}"
                .formatted(TestPorts.free(), TestPorts.free());
        for (int id = 0; id < 2; id++) {
            Path file = Files.writeString(directory.resolve(id + ".yaml"), """
                    node: {id: %d}
                    cluster: {groups: per-node, members: [%s]}
                    data: {directory: '%s'}
                    journal: {segment-mib: 16}
                    security: {keys-file: '%s'}
                    """.formatted(
                            id, members, directory.resolve("data" + id), writeKeys(id, CHANGING.key())));
            NODES.add(ServedNode.launch(
                    NodeConfigFile.load(file, Map.of(ServerKey.VARIABLE, SERVER_KEY)), BootstrapPolicy.ALL_MEMBERS));
        }
        Wait.until("the nodes to be ready", () -> NODES.stream().allMatch(ServedNode::isReady));
        leader = NODES.getFirst().node().leaderNodeId();
        gateway = NODES.get(1 - leader).awaitGateway().orElseThrow();
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", gateway.grpcPort(), InsecureChannelCredentials.create())
                .build();
        APPENDER.start();
        AUDIT.addAppender(APPENDER);
        // The key that opens the shared sessions has all rights.
        assertThat(List.of(status(SERVER_KEY, "PUT", "/c0"), status(SERVER_KEY, "PUT", "/c1")))
                .containsOnly(200);
    }

    @AfterAll
    static void stop() {
        AUDIT.detachAppender(APPENDER);
        HTTP.shutdownNow();
        CloseHelper.closeAll(NODES);
        channel.shutdownNow();
    }

    @Test
    void fortyKeysAddNoThreadOrSession() {
        assertKeysAddNoThreadOrSession(40);
    }

    @Test
    @Tag("slow")
    void thousandKeysAddNoThreadOrSession() {
        assertKeysAddNoThreadOrSession(KEYS.size());
    }

    private static void assertKeysAddNoThreadOrSession(int count) {
        List<String> threads = clientThreads();
        IntStream.range(0, count).parallel().forEach(i -> {
            assertThat(status(key(i), "POST", "/c" + i % 2 + "/points/count")).isEqualTo(200);
            countOverGrpc(key(i), "c" + i % 2);
        });
        assertThat(clientThreads()).isNotEmpty().hasSizeLessThanOrEqualTo(threads.size());
        // A session that was replaced after a timeout lingers until it expires.
        Wait.until(
                "one session per node",
                () -> NODES.stream()
                        .allMatch(node -> node.page("/metrics", "").body().contains("\ngrape_sessions 1.0")));
    }

    @Test
    void collectionThatAnotherKeyHasCachedStaysOutOfScope() {
        countOverGrpc(key(0), "c0");
        assertThatThrownBy(() -> countOverGrpc(key(1), "c0")).hasMessageContaining("PERMISSION_DENIED");
        String unknownVector = "{'points':[{'id':1,'vector':{'absent':[1]}}]}";
        assertThat(send(key(1), "PUT", "/c0/points", unknownVector).statusCode())
                .isEqualTo(403);
        assertThat(send(key(1), "GET", "", "").body()).contains("c1").doesNotContain("c0");
    }

    @Test
    void keyMayHaveTheNameOfTheUnauthenticatedCaller() {
        assertThat(status(ANONYMOUS.token(), "POST", "/c0/points/count")).isEqualTo(200);
    }

    @Test
    void auditRecordsNameTheKeyOfEachRequest() {
        status(key(998), "PUT", "/c0-new");
        status(key(999), "PUT", "/c0-new");
        assertThat(RECORDS)
                .contains(
                        "Audit: key=k998 action=CREATE_COLLECTION target=\"c0-new\" outcome=OK",
                        "Audit: key=k999 action=CREATE_COLLECTION target=\"c0-new\" outcome=FORBIDDEN");
    }

    @Test
    void executingNodeAppliesARoleAndARevocationThatTheGatewayDoesNotKnow() throws IOException {
        assertThat(status(CHANGING.token(), "PUT", "/c0")).isEqualTo(409);
        ApiKey key = CHANGING.key();
        writeKeys(leader, new ApiKey(key.name(), Role.READ, key.collections(), null, key.salt(), key.hash()));
        Wait.until("the lower role to apply", () -> status(CHANGING.token(), "PUT", "/c0") == 403);
        writeKeys(leader);
        Wait.until("the revocation to apply", () -> status(CHANGING.token(), "PUT", "/c0") == 401);

        assertThat(RECORDS)
                .contains(
                        "Audit: key=(unknown) action=REQUEST target=\"CREATE_COLLECTION\" outcome=AUTHENTICATION_FAILED");
        assertThat(status(key(0), "PUT", "/c0")).isEqualTo(409);
    }

    @Test
    void fragmentedWriteIsLoggedWithoutItsKey() throws IOException {
        String text = "payload ".repeat(50_000);
        send(key(2), "PUT", "/c0/points", "{'points':[{'id':1,'vector':{},'payload':{'a':'" + text + "'}}]}");
        assertThat(send(key(4), "GET", "/c0/points/1", "").body()).contains(text);

        boolean isLogged = false;
        try (var files = Files.walk(directory.resolve("data0").resolve("journal"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String contents = Files.readString(file, ISO_8859_1);
                isLogged |= contents.contains("payload payload");
                assertThat(contents.contains(key(2)))
                        .as("the key is in %s", file)
                        .isFalse();
            }
        }
        assertThat(isLogged).isTrue();
    }

    private static List<String> clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.matches("(grape|aeron)-client.*"))
                .toList();
    }

    private static String key(int index) {
        return KEYS.get(index).token();
    }

    private static Path writeKeys(int nodeId, ApiKey... further) throws IOException {
        List<ApiKey> keys = new ArrayList<>(List.of(further));
        keys.add(ANONYMOUS.key());
        KEYS.forEach(generated -> keys.add(generated.key()));
        Path file = directory.resolve("keys" + nodeId);
        KeyFile.write(file, keys, null);
        return file;
    }

    private static int status(String key, String method, String path) {
        return send(key, method, path, "{}").statusCode();
    }

    private static HttpResponse<String> send(String key, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(gateway.httpUrl() + "/collections" + path))
                .header("api-key", key)
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    /** A {@code CountPoints} with only a collection name has the encoding of a {@code StringValue}. */
    private static void countOverGrpc(String key, String collection) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER), key);
        var method = MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                        ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("qdrant.Points/Count")
                .build();
        ClientCalls.blockingUnaryCall(
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                method,
                CallOptions.DEFAULT,
                StringValue.of(collection));
    }
}
