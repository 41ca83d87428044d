package io.grape.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Role;
import io.grape.gateway.Gateway;
import io.grape.gateway.TestCluster;
import io.grape.gateway.TestSettings;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.GatewaySettings;
import io.grape.transport.tls.DevelopmentCa;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsFiles;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.KeyManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcSecurityTest {
    @TempDir
    static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(directory, 1, true);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void onlyMethodsAboutCollectionsAdmitScopedKeys() {
        String aboutCollections =
                "(qdrant.(Collections|Points)|grape.v1.(Updates|Expiry))/.*|qdrant.Snapshots/(Create|List|Delete)";
        assertThat(TextClient.METHODS)
                .filteredOn(rpc -> rpc.role() != null)
                .allSatisfy(rpc -> assertThat(rpc.access().allowsScopedKeys())
                        .as(rpc.name())
                        .isEqualTo(rpc.name().matches(aboutCollections)));
    }

    @Test
    void onlyHealthChecksWorkWithoutAValidKey() {
        Services services = new Services(new Backend(cluster.host(0), GatewaySettings.Limits.defaults()), null);
        try (TextClient client = new TextClient(cluster.gateway(0))) {
            for (String header : List.of("unrelated", "api-key", "authorization")) {
                client.header(header, "Bearer wrong");
                assertThat(services.getServices().stream()
                                .flatMap(service -> service.getMethods().stream())
                                .map(method -> method.getMethodDescriptor().getFullMethodName())
                                .filter(name -> isOpen(client, name)))
                        .containsExactlyInAnyOrder("qdrant.Qdrant/HealthCheck", "grpc.health.v1.Health/Check");
            }
        }
    }

    private static boolean isOpen(TextClient client, String method) {
        try {
            var stub = TextClient.stub(TextClient.rpc("Health/Check")).toBuilder()
                    .setFullMethodName(method)
                    .build();
            ClientCalls.blockingUnaryCall(client.channel, stub, CallOptions.DEFAULT, InputStream.nullInputStream());
            return true;
        } catch (StatusRuntimeException ex) {
            return ex.getStatus().getCode() != Status.Code.UNAUTHENTICATED;
        }
    }

    @Test
    void everyMethodRequiresItsRole() {
        try (TextClient client = new TextClient(cluster.gateway(0))) {
            for (Role role : Role.values()) {
                client.header("authorization", "Bearer " + cluster.key(role));
                for (Rpc rpc : TextClient.METHODS) {
                    Status.Code code = client.status(rpc, new byte[0]).getCode();
                    assertThat(code).isNotEqualTo(Status.Code.UNAUTHENTICATED);
                    assertThat(code == Status.Code.PERMISSION_DENIED)
                            .as("%s denied to %s", rpc.name(), role)
                            .isEqualTo(code != Status.Code.UNIMPLEMENTED
                                    && rpc.role() != null
                                    && role.compareTo(required(rpc.name())) < 0);
                }
            }
        }
    }

    private static Role required(String method) {
        if (method.matches(".*(Rebalance|FieldIndex|VectorName|Snapshots/.*)")) {
            return Role.ADMIN;
        }
        if (method.matches(
                ".*/(Get|List|Query|Search|Recommend|Discover|Scroll|Count|Facet|CollectionExists|CollectionClusterInfo|.*Check).*")) {
            return Role.READ;
        }
        return method.matches(".*(Points|Updates)/.*|.*ShardKey") ? Role.WRITE : Role.ADMIN;
    }

    @Test
    void reflectionDescribesEveryServiceOverTls() throws Exception {
        TlsFiles files = DevelopmentCa.issue(directory, "node", List.of("127.0.0.1"));
        KeyManager tls = TlsContext.load(files, System::nanoTime).keyManager();

        try (Gateway gateway = Gateway.start(TestSettings.withTls(tls), cluster.host(0));
                TextClient plain = new TextClient(gateway);
                TextClient client = new TextClient(
                        gateway,
                        TlsChannelCredentials.newBuilder()
                                .trustManager(files.ca().toFile())
                                .build())) {
            assertThat(plain.status("Health/Check", "").getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            client.header("api-key", cluster.key(Role.READ));
            var services = reflect(client, ServerReflectionRequest.newBuilder().setListServices(""))
                    .getListServicesResponse()
                    .getServiceList();
            assertThat(services)
                    .map(service -> service.getName())
                    .contains("qdrant.Points", "grape.v1.Cluster", "grpc.health.v1.Health")
                    .allMatch(name -> reflect(
                                    client, ServerReflectionRequest.newBuilder().setFileContainingSymbol(name))
                            .hasFileDescriptorResponse());
        }
    }

    private static ServerReflectionResponse reflect(TextClient client, ServerReflectionRequest.Builder request) {
        return ClientCalls.blockingUnaryCall(
                client.channel,
                ServerReflectionGrpc.getServerReflectionInfoMethod(),
                CallOptions.DEFAULT,
                request.build());
    }
}
