package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JavaCommandTest {
    @Test
    void inheritsClassPathButNotHeapSizeOrAgents() {
        assertThat(JavaCommand.of("example.Main", List.of("-Dkey=value")))
                .endsWith("-Dkey=value", "-cp", System.getProperty("java.class.path"), "example.Main")
                .noneMatch(flag -> flag.startsWith("-Xmx") || flag.startsWith("-javaagent"));
    }
}
