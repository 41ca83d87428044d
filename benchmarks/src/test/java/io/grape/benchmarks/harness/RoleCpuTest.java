package io.grape.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoleCpuTest {
    @Test
    void threadsThatDifferOnlyInTheirNumbersShareARole() {
        assertThat(Stream.of("apply", "apply-12", "grape-3-checkpo", "GC Thread#1", "C2 CompilerThre")
                        .map(RoleCpu::roleOf))
                .containsExactly("apply", "apply", "checkpo", "GC Thread", "C2 CompilerThre");
    }

    @Test
    void gatewaysClientThreadIsAServerRole() {
        assertThat(RoleCpu.roleOf("grape-client")).isNotEqualTo(RoleCpu.CLIENT);
    }

    @Test
    void clientIsNotPartOfTheServers() {
        RoleCpu cpu = new RoleCpu(Map.of("apply", 1.0, "sync", 2.0, RoleCpu.CLIENT, 4.0));

        assertThat(cpu.serverSeconds()).isEqualTo(3);
        assertThat(cpu.clientSeconds()).isEqualTo(4);
    }
}
