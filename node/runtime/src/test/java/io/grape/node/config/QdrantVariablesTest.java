package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.security.ServerKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QdrantVariablesTest {
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "QDRANT__SERVICE__API_KEY", "{secret-a",
            "QDRANT__SERVICE__READ_ONLY_API_KEY", "secret-r",
            "QDRANT__SERVICE__HTTP_PORT", "7333",
            "QDRANT__SERVICE__GRPC_PORT", "7334",
            "QDRANT_URL", "unrelated"));

    private NodeConfig parse(String yaml) {
        return NodeConfigFile.parse(yaml, Path.of("absent"), environment);
    }

    private Role roleOf(String key) {
        try (Authenticator keys = parse("{}").operation().security().openAuthenticator(AuditLog.disabled())) {
            Principal caller = keys.authenticate(key.getBytes(StandardCharsets.UTF_8));
            return caller != null && keys.isValid(caller) ? caller.role() : null;
        }
    }

    @Test
    void keysAndPortsApply() {
        HttpSettings http = parse("{}").operation().http();
        assertThat(List.of(http.port(), http.grpcPort())).containsExactly(7333, 7334);
        assertThat(List.of("{secret-a", "secret-r", "")).map(this::roleOf).containsExactly(Role.ADMIN, Role.READ, null);
        assertThat(ServerKey.credentials(environment)).asString().isEqualTo("{secret-a");
        assertThat(QdrantVariables.warnings(parse("{}"), environment)).isEmpty();
    }

    @Test
    void readOnlyKeyAloneClosesTheNode() {
        environment.remove(ServerKey.QDRANT_VARIABLE);
        assertThat(List.of("secret-r", "")).map(this::roleOf).containsExactly(Role.READ, null);
    }

    @Test
    void overriddenAndUnknownVariablesAreReportedWithoutTheirValues() {
        environment.put(ServerKey.VARIABLE, "secret-g");
        environment.put("QDRANT__SERVICE__ALT_API_KEY", "secret-x");
        assertThat(List.of("secret-g", "{secret-a")).map(this::roleOf).containsExactly(Role.ADMIN, null);
        assertThat(QdrantVariables.warnings(parse("http: {port: 80}"), environment))
                .noneMatch(warning -> warning.contains("secret"))
                .map(warning -> warning.substring(0, warning.indexOf(' ')))
                .containsExactly("QDRANT__SERVICE__ALT_API_KEY", ServerKey.QDRANT_VARIABLE, QdrantVariables.HTTP_PORT);
        assertThat(QdrantVariables.warnings(parse("http: {enabled: false}"), environment))
                .hasSize(4);
    }

    @Test
    void unusableValuesStopTheNode() {
        assertThatThrownBy(() -> parse("http: {allowed-origins: ['https://a.example/']}"))
                .hasMessageContaining("without a path");
        environment.put(ServerKey.QDRANT_VARIABLE, "");
        assertThatThrownBy(() -> parse("{}")).hasMessageContaining("QDRANT__SERVICE__API_KEY is empty");
        environment.put(QdrantVariables.HTTP_PORT, "65536");
        assertThatThrownBy(() -> parse("{}")).hasMessageContaining(QdrantVariables.HTTP_PORT);
    }

    @Test
    void requestForTlsIsNeverAnsweredWithPlainText() {
        String tls = "tls: {certificate: node.pem, key: node.key, ca: ca.pem}\n";
        for (String value : List.of("true", "True", "1")) {
            environment.put("QDRANT__SERVICE__ENABLE_TLS", value);
            assertThatThrownBy(() -> parse("{}")).hasMessageContainingAll("ENABLE_TLS", "tls.certificate");
            assertThatThrownBy(() -> parse(tls + "http: {plain-text: true}")).hasMessageContaining("ENABLE_TLS");
            assertThat(QdrantVariables.warnings(parse(tls), environment)).isEmpty();
        }
        environment.put("QDRANT__SERVICE__ENABLE_TLS", "false");
        assertThat(parse("{}").operation().security().tls()).isNull();
    }

    @Test
    void storagePathNeedsAnExplicitDataDirectory() {
        environment.put("QDRANT__STORAGE__STORAGE_PATH", "/qdrant/storage");
        assertThatThrownBy(() -> parse("{}")).hasMessageContainingAll("STORAGE_PATH", "--data");
        assertThatThrownBy(() -> NodeConfigFile.single(null, "localhost:1", environment))
                .hasMessageContaining("STORAGE_PATH");
        assertThat(parse("data: {directory: chosen}").dataDirectory()).hasFileName("chosen");
        environment.put("GRAPE_DATA_DIRECTORY", "chosen");
        assertThat(NodeConfigFile.single(null, "localhost:1", environment).dataDirectory())
                .hasFileName("chosen");
    }
}
