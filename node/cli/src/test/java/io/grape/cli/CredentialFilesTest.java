package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Role;
import io.grape.gateway.Gateway;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import io.grape.server.security.ApiKey;
import io.grape.server.security.KeyFile;
import io.grape.transport.tls.DevelopmentCa;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes an operator's mistakes with the key file and the certificates of a running node. */
class CredentialFilesTest {
    private static final String TLS = "tls: {certificate: node.pem, key: node.key, ca: ca.pem}";

    @TempDir
    private Path directory;

    @Test
    void nodeKeepsItsCredentialsAndIsNotGreenWhileItCannotReloadThem() throws Exception {
        DevelopmentCa.issue(directory, "node", List.of("localhost"));
        Path keys = directory.resolve("keys.yaml");
        KeyFile.write(
                keys,
                List.of(ApiKey.generate("admin", Role.ADMIN, new SecureRandom()).key()),
                null);
        try (ServedNode node = launch(TLS + "\nsecurity: {keys-file: keys.yaml}", "")) {
            int port = node.awaitGateway().orElseThrow().httpPort();
            awaitHealth(node, "green");
            X509Certificate original = certificateAt(port, directory);

            Files.move(keys, directory.resolve("away"));
            DevelopmentCa.issue(directory, "node", List.of("db2"));
            awaitHealth(node, "yellow", "previous API keys", "previous certificate", "[db2]");
            assertThat(certificateAt(port, directory)).isEqualTo(original);

            Files.move(directory.resolve("away"), keys);
            DevelopmentCa.issue(directory, "node", List.of("localhost"));
            awaitHealth(node, "green");
            Wait.until(
                    "the new certificate", () -> !certificateAt(port, directory).equals(original));
        }
    }

    @Test
    void nodeDoesNotStartWithTheCertificateOfAnotherHost() {
        DevelopmentCa.issue(directory, "node", List.of("db2"));

        for (String http : List.of("", "plain-text: true")) {
            assertThatThrownBy(() -> launch(TLS, http).close()).hasMessageContainingAll("[db2]", "host is localhost");
        }
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void restAndGrpcPresentTheirOwnCertificate() throws Exception {
        DevelopmentCa.issue(directory, "node", List.of("localhost"));
        Path other = directory.resolve("public");
        DevelopmentCa.issue(other, "web", List.of("grape.example.org"));
        try (ServedNode node = launch(TLS, "certificate: public/web.pem, key: public/web.key")) {
            Gateway gateway = node.awaitGateway().orElseThrow();
            for (int port : List.of(gateway.httpPort(), gateway.grpcPort())) {
                assertThat(certificateAt(port, other).getSubjectX500Principal()).hasToString("CN=web");
            }

            Files.delete(other.resolve("web.key"));
            awaitHealth(node, "yellow", "web.key");
        }
    }

    private ServedNode launch(String sections, String http) throws IOException {
        Path file = Files.writeString(directory.resolve("grape.yaml"), """
                node: {id: 0}
                cluster: {members: [{id: 0, endpoint: 'localhost:%d'}]}
                data: {directory: data}
                journal: {segment-mib: 16}
                http: {port: 0, grpc-port: 0, %s}
                %s
                """.formatted(TestPorts.free(), http, sections));
        return ServedNode.launch(NodeConfigFile.load(file, Map.of()), BootstrapPolicy.ALL_MEMBERS);
    }

    private static void awaitHealth(ServedNode node, String... parts) {
        Wait.until(
                "health with " + List.of(parts),
                () -> Stream.of(parts).allMatch(node.page("/cluster/health", "").body()::contains));
    }

    private static X509Certificate certificateAt(int port, Path authority) {
        try (InputStream ca = Files.newInputStream(authority.resolve("ca.pem"))) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(ca));
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            try (var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
                socket.setSSLParameters(parameters);
                socket.startHandshake();
                return (X509Certificate) socket.getSession().getPeerCertificates()[0];
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
