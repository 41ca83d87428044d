package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grape.client.GrapeClient;
import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import io.grape.gateway.Gateway;
import io.grape.node.config.ConfigPrinter;
import io.grape.node.config.JoinedConfig;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import io.grape.server.security.ApiKey;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.security.KeyFile;
import io.grape.server.security.ServerKey;
import io.grape.transport.RelayProtocol;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ServeSecurityTest {
    /** Not valid YAML. */
    private static final String KEY = "{my: secret? #1";

    @TempDir
    private Path directory;

    private NodeConfig configure(String options) {
        return CommandLine.populateCommand(new ServeCommand(), (options + " --data " + directory).split(" "))
                .configure();
    }

    private NodeConfig withKey(String key) {
        return NodeConfigFile.single(directory, TestPorts.free(), Map.of(ServerKey.VARIABLE, key));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--host 192.0.2.1",
                "--host 192.0.2.1 --moved-from localhost:9410",
                "--join localhost:1 --host 192.0.2.1",
                "--join localhost:1 --http-host 0.0.0.0"
            })
    void exposedNodeIsRefusedBeforeItListensJoinsOrMoves(String options) {
        assertThatThrownBy(() -> configure(options)).hasMessageContainingAll("--insecure", ServerKey.VARIABLE);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void insecureOptionCoversEveryPort() {
        NodeConfig config = configure("--print-config --host 192.0.2.1 --http-host 0.0.0.0 --insecure");
        ServedNode.checkExposure(config, config.bindEndpoint());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "[::]"})
    void wildcardHostExposesOnlyTheGateway(String host) {
        NodeConfig config = configure("--print-config --host " + host);
        assertThat(config.bindEndpoint()).isEqualTo("localhost:9410");
        assertThatThrownBy(() -> ServedNode.checkExposure(config, config.bindEndpoint()))
                .hasMessageContainingAll("http.host", ServerKey.VARIABLE);

        NodeConfig keyed =
                NodeConfigFile.parse(ConfigPrinter.print(config), directory, Map.of(ServerKey.VARIABLE, "x"));
        ServedNode.checkExposure(keyed, keyed.bindEndpoint());
        assertThatThrownBy(() -> ServedNode.checkExposure(keyed, "192.0.2.1:9410"))
                .hasMessageContaining("configure TLS");
    }

    @Test
    void serverKeyProtectsRestAndAeronButNotProbes() throws IOException {
        try (ServedNode served = ServedNode.launch(withKey(KEY + "\n"), BootstrapPolicy.ALL_MEMBERS)) {
            String url = served.awaitGateway().orElseThrow().httpUrl();
            assertThat(status(url + "/collections", KEY)).isEqualTo(200);
            assertThat(status(url + "/livez", "")).isEqualTo(200);
            for (String wrong : List.of("", KEY + "x", KEY.substring(0, 5))) {
                assertThat(status(url + "/collections", wrong)).isEqualTo(401);
            }
            assertThat(served.authenticate(KEY.replace('?', 'é'))).isNull();
            assertThatThrownBy(() ->
                            GrapeClient.connect(served.clientConfig().build()).close())
                    .hasMessageContaining("API key is missing");
        }
    }

    private static int status(String url, String key) throws IOException {
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            connection.setRequestProperty("api-key", key);
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    @Test
    void serverKeyWorksBesideAKeyFile() throws IOException {
        ApiKey.Generated reader = ApiKey.generate("reader", Role.READ, new SecureRandom());
        KeyFile.write(directory.resolve("keys"), List.of(reader.key()), null);
        Map<String, String> environment = Map.of(ServerKey.VARIABLE, KEY);
        NodeConfig config = NodeConfigFile.parse("security: {keys-file: keys}", directory, environment);
        try (Authenticator keys = config.operation().security().openAuthenticator(AuditLog.disabled())) {
            assertThat(List.of(
                            ServerKey.credentials(environment), reader.token().getBytes(StandardCharsets.UTF_8)))
                    .map(keys::authenticate)
                    .allMatch(keys::isValid)
                    .map(Principal::role)
                    .containsExactly(Role.ADMIN, Role.READ);
            assertThat(keys.isValid(new Principal("revoked", Role.ADMIN))).isFalse();
        }
    }

    @Test
    void serverKeyIsNeverPrinted() {
        NodeConfig config = withKey(KEY);
        assertThat(config + ConfigPrinter.print(config) + JoinedConfig.format(config, 1, config.members()))
                .doesNotContain("secret?");
        for (String unusable : List.of("", " ", "secret\nx", "secreté", "secret".repeat(200))) {
            assertThatThrownBy(() -> withKey(unusable))
                    .hasMessageContaining(ServerKey.VARIABLE)
                    .hasMessageNotContaining("secret");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeWithoutKeysServesAnotherUserOnlyIfInsecure(boolean insecure) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root")
                && Files.exists(Path.of("/usr/bin/setpriv"))
                && Files.exists(Path.of("/usr/bin/curl")));
        NodeConfig config =
                NodeConfigFile.single(directory, TestPorts.free(), Map.of("GRAPE_SECURITY_INSECURE", "" + insecure));
        try (ServedNode served = ServedNode.launch(config, BootstrapPolicy.ALL_MEMBERS)) {
            Gateway gateway = served.awaitGateway().orElseThrow();

            for (String path : List.of("/collections", "/metrics", "/livez", "/dashboard/", RelayProtocol.PATH)) {
                assertThat(status(gateway.httpUrl() + path, "")).isNotEqualTo(403);
                assertThat(curlAsNobody(gateway.httpUrl() + path).contains("only the operating-system user"))
                        .as(path)
                        .isEqualTo(!insecure);
            }
            assertThat(curlAsNobody(
                            gateway.grpcUrl() + "/qdrant.Collections/List",
                            "--http2-prior-knowledge",
                            "-HContent-Type: application/grpc",
                            "-HTE: trailers",
                            "--data-binary",
                            "@-"))
                    .contains(insecure ? "grpc-status: 0" : "grpc-status: 7");
        }
    }

    private static String curlAsNobody(String url, String... options) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("setpriv", "--reuid", "65534", "curl", "-qsi", "--noproxy", "*", url));
        command.addAll(List.of(options));
        Process curl = new ProcessBuilder(command).start();
        try (var body = curl.getOutputStream()) {
            body.write(new byte[options.length == 0 ? 0 : 5]); // an empty gRPC message
        }
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void directoryOfThePythonPackageKeepsItsKeyAndSettings() throws IOException {
        Path local = Files.createDirectory(directory.resolve("local"));
        Files.writeString(local.resolve("api.key"), "saved");
        Files.writeString(
                local.resolve("settings.json"), "{\"limits\": {\"max-k\": 77}, \"node\": {\"zone\": \"saved\"}}");

        NodeConfig config = configure("--print-config --zone given");

        assertThat(ConfigPrinter.print(config)).containsPattern("max-k: 77").containsPattern("zone: .?given");
        try (Authenticator keys = config.operation().security().openAuthenticator(AuditLog.disabled())) {
            assertThat(keys.authenticate(new byte[0])).isNull();
            assertThat(keys.authenticate("saved".getBytes(StandardCharsets.UTF_8)))
                    .isNotNull();
        }
        Path own = Files.writeString(local.resolve("grape.yaml"), "data: {directory: ..}");
        assertThat(ConfigPrinter.print(NodeConfigFile.load(own))).doesNotContain("max-k: 77");
    }
}
