package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.json.Trees;
import io.grape.node.EmbeddedGrape;
import io.grape.node.config.NodeConfig;
import io.grape.server.TestPorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsersTextTest {
    private static final String TEXT = "a\u001b[2J\nFORGED\u009b\u202e";
    private static final String ESCAPED = "\\nFORGED\\u009b\\u202e";

    @Test
    void controlCharactersAreEscapedInTextAndJson(@TempDir Path directory) {
        NodeConfig config = NodeConfig.single(directory, TestPorts.free());
        String endpoint = "--endpoints=" + config.endpoint();
        String point = Trees.toJson(Trees.object("payload", Trees.object().put(TEXT, TEXT))
                .put("id", 1)
                .set("vector", Trees.fromJson("[1]")));
        try (var _ = EmbeddedGrape.start(config)) {
            run("collection", "create", "-c", TEXT, "--dimension=1", "--metric=dot", endpoint);
            run("upsert", "-c", TEXT, point, endpoint);

            assertThat(List.of(
                            run("collection", "list", endpoint),
                            run("collection", "describe", "-c", TEXT, endpoint),
                            run("get", "-c", TEXT, "1", endpoint),
                            run("get", "-c", TEXT + "-missing", "1", endpoint),
                            run("search", "-c", "a", "--ef", TEXT, endpoint)))
                    .allSatisfy(output ->
                            assertThat(output).contains(ESCAPED).doesNotContain("\nFORGED", "\u001b[2J", "\u009b"));
            String json = run("collection", "list", "--json", endpoint);
            assertThat(json).contains(ESCAPED);
            assertThat(Trees.fromJson(json).get(0).get("name").asString()).isEqualTo(TEXT);
        }
    }

    @Test
    void argumentThatCouldNotBeDecodedIsRefused() {
        ArgumentEncoding.check(List.of("city != 'Bonn'"));

        assertThatThrownBy(() -> ArgumentEncoding.check(List.of("city != 'Z\uFFFDrich'")))
                .hasMessageContaining("UTF-8");
    }

    private static String run(String... args) {
        StringWriter output = new StringWriter();
        GrapeCli.run(new PrintWriter(output, true), new PrintWriter(output, true), args);
        return output.toString();
    }
}
