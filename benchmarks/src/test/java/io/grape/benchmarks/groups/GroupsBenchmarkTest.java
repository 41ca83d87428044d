package io.grape.benchmarks.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupsBenchmarkTest {
    @Test
    void whatFailsLeavesNothingBehind(@TempDir Path parent) {
        Path directory = parent.resolve("groups");
        GroupsBenchmark.Settings moreThanShards = new GroupsBenchmark.Settings(List.of(2_048), 1, 1, 1, 1, 1, 1);

        assertThatThrownBy(() -> GroupsBenchmark.run(directory, moreThanShards))
                .hasMessageContaining("cluster.groups: 2048");

        assertThat(directory).doesNotExist();
    }
}
