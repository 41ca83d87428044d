package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "auto, 2, 0, 2",
        "auto, 4, 1, 4",
        "auto, 16, 4, 16",
        "auto, 128, 4, 64",
        "dedicated, 1, 1, 1",
        "shared, 16, 0, 16"
    })
    void threadsFollowTheProcessors(String mode, int processors, int pipelines, int queryWorkers) {
        NodeConfig config = NodeConfigFile.parse("threading: " + mode, Path.of("/"));
        ThreadSettings settings = NodeConfigFile.parse(ConfigPrinter.print(config), Path.of("/"))
                .operation()
                .threads();
        assertThat(settings.pipelinesFor(processors)).isEqualTo(pipelines);
        assertThat(settings.queryWorkersFor(processors)).isEqualTo(queryWorkers);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{threading: many} | is not one of shared, dedicated, auto",
                "{threading: shared, threads: {pipelines: 2}} | has no effect",
                "{threads: {pipelines: 17}} | between 0 and 16",
                "{threads: {query-workers: 2000}} | between 0 and 256",
                "{threads: {pipelines: 3}, cluster: {groups: 2}} | exceeds cluster.groups",
                "{threads: {pipelines: 1, processors: {apply-2: 0}}} | [ingress, pipeline-1, sync-1, apply-1, query]"
            })
    void rejectsSettingsThatCannotTakeEffect(String yaml, String message) {
        assertThatThrownBy(() -> NodeConfigFile.parse(yaml, Path.of("/"))).hasMessageContaining(message);
    }
}
