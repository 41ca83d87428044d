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
        GroupsBenchmark.Settings none = new GroupsBenchmark.Settings(List.of(0), 1, 1, 1, 1, 1);

        assertThatThrownBy(() -> GroupsBenchmark.run(directory, none)).isInstanceOf(ArithmeticException.class);

        assertThat(directory).doesNotExist();
    }
}
