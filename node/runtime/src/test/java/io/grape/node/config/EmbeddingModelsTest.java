package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EmbeddingModelsTest {
    private static NodeConfig parse(String models) {
        return NodeConfigFile.parse("{}", Path.of("/etc"), Map.of("GRAPE_EMBEDDING_MODELS", models));
    }

    @Test
    void oneVariableDefinesModelsThatArePrintedButNotGivenToJoiningNodes() {
        NodeConfig config = parse("""
                [{"name": "e5", "url": "http://host:1/v1", "api-key-file": "key", "document-prefix": "passage: "}]""");
        var models = config.operation().embeddingModels();
        assertThat(models.getFirst().identity()).isEqualTo("e5 (e5, document prefix \"passage: \")");
        assertThat(models.getFirst().keyFile()).isEqualTo(Path.of("/etc/key"));
        assertThat(NodeConfigFile.parse(ConfigPrinter.print(config), Path.of("/"))
                        .operation()
                        .embeddingModels())
                .isEqualTo(models);
        assertThat(JoinedConfig.format(config, 1, config.members())).doesNotContain("embedding");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {name: a, url: 'http://h', api-key: sk-secret}           | did you mean api-key-
            {name: a, url: 'http://h', api-key-env: sk-secret}       | not the key itself
            {name: a, url: 'http://user:sk-secret@h'}                | without a user
            {name: a, url: 'http://h/v1?key=sk-secret'}              | or a query
            {name: a, url: 'file:///sk-secret'}                      | url must be
            {name: Qdrant/BM25, url: 'http://h'}                     | name must
            {url: 'http://h'}                                        | name must
            {name: a, url: 'http://h', batch-size: 0}                | between 1 and 128
            {name: a, url: 'http://h'}, {name: a, url: 'http://i'}   | entry 2
            sk-secret                                                | must be a list
            """)
    void invalidModelIsRejectedWithoutQuotingASecret(String models, String message) {
        assertThatThrownBy(() -> parse("[" + models + "]"))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("sk-secret");
    }
}
