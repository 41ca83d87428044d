package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class TrafficCheckTest {
    @Test
    void limitAppliesPerFault() {
        TrafficCheck traffic = new TrafficCheck();

        assertThat(traffic.afterFault(300_000_000)).isEmpty();
        assertThat(traffic.afterFault(600_000_000)).isEmpty();
        assertThat(traffic.afterFault(1_100_000_000)).get().asString().contains("500 MB");
        assertThat(traffic.summary()).isEqualTo("1100 MB sent to nodes, peak 500 MB per fault");
    }
}
