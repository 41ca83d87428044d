package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.node.config.ConfigKeys;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.server.metrics.MetricsPageTest;
import io.grape.server.metrics.MetricsPageTest.MetricDescriptor;
import io.grape.server.security.ServerKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks the deployment files against the code. The integration tests validate their schemas. */
class DeployFilesTest {
    private static final Path DEPLOY = Path.of("../../deploy");
    private static final Path TEMPLATES = DEPLOY.resolve("helm/grape/templates");

    @Test
    void allYamlAndJsonFilesParse() throws IOException {
        for (Path file : files(".yaml", ".json")) {
            if (file.startsWith(TEMPLATES)) {
                continue;
            }
            Iterable<Object> documents =
                    new Load(LoadSettings.builder().build()).loadAllFromString(Files.readString(file));
            assertThat(documents)
                    .as(file.toString())
                    .isNotEmpty()
                    .allSatisfy(document -> assertThat(document).isInstanceOf(Map.class));
        }
    }

    @Test
    void dashboardAndAlertsReferenceExistingMetrics() throws IOException {
        Set<String> known = new HashSet<>();
        for (MetricDescriptor metric : MetricsPageTest.allMetrics()) {
            known.add(metric.name());
            if (metric.type().equals("histogram")) {
                known.addAll(List.of(metric.name() + "_bucket", metric.name() + "_sum", metric.name() + "_count"));
            }
        }
        for (Path file : List.of(DEPLOY.resolve("grafana/grape.json"), DEPLOY.resolve("prometheus/alerts.yaml"))) {
            Set<String> referenced = find("\\bgrape_[a-z_]+", Files.readString(file));
            assertThat(referenced).hasSizeGreaterThan(8);
            assertThat(known).as(file.toString()).containsAll(referenced);
        }
    }

    @Test
    void environmentVariablesAndProbePathsExist() throws IOException {
        Set<String> variables = ConfigKeys.ALL.stream()
                .map(setting -> ConfigKeys.variable(setting.key()))
                .collect(Collectors.toCollection(HashSet::new));
        variables.add(ServerKey.VARIABLE);
        for (Path file : files(".yaml", "Dockerfile")) {
            assertThat(variables)
                    .as(file.toString())
                    .containsAll(find("\\bGRAPE_[A-Z_]*[A-Z]\\b", Files.readString(file)));
        }
        assertThat(find("path: /[a-z]+", Files.readString(TEMPLATES.resolve("statefulset.yaml"))))
                .containsExactly("path: /livez", "path: /readyz", "path: /startupz");
    }

    @Test
    void imageBuildsTheArchiveFromSource() throws IOException {
        String dockerfile = Files.readString(DEPLOY.resolve("Dockerfile"));
        assertThat(dockerfile).contains("RUN ./mvnw", "bin/bundle-runtime", "ENTRYPOINT [\"/opt/grape/bin/grape\"]");
        assertThat(DEPLOY.resolveSibling(".dockerignore")).content().contains("!**/src/main", "\n**/target");
        assertThat(TEMPLATES.resolve("statefulset.yaml")).content().contains("/opt/grape/bin/grape serve");
    }

    @Test
    void imageWithOnlyAServerKeyExposesHttpButNotAeron() throws IOException {
        String dockerfile = Files.readString(DEPLOY.resolve("Dockerfile"));
        assertThat(dockerfile).contains("CMD [\"serve\"]");
        Map<String, String> environment = new HashMap<>(Map.of(ServerKey.VARIABLE, "x"));
        for (String assignment : find("GRAPE_[A-Z_]+=\\S+", dockerfile)) {
            String[] parts = assignment.split("=", 2);
            environment.put(parts[0], parts[1]);
        }
        NodeConfig config = NodeConfigFile.single(Path.of("data"), NodeConfig.DEFAULT_PORT, environment);
        assertThat(config.operation().http().host()).isEqualTo("0.0.0.0");
        assertThat(config.operation().security().requiresKeys()).isTrue();
        assertThat(ExposureCheck.run(config, config.bindEndpoint())).isEmpty();

        environment.put("QDRANT__STORAGE__STORAGE_PATH", "/qdrant/storage");
        assertThatThrownBy(() -> NodeConfigFile.single(null, "localhost:9410", environment))
                .hasMessageContaining("QDRANT__STORAGE__STORAGE_PATH");
    }

    private static List<Path> files(String... suffixes) throws IOException {
        try (Stream<Path> paths = Files.walk(DEPLOY)) {
            List<Path> found = paths.filter(file -> Stream.of(suffixes)
                            .anyMatch(suffix -> file.getFileName().toString().endsWith(suffix)))
                    .toList();
            assertThat(found).isNotEmpty();
            return found;
        }
    }

    private static Set<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
