package io.grape.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.Payloads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PointsTest {
    @Test
    void hitMustHaveItsOwnPayload() {
        assertThat(Points.checkedId(7, Points.payload(7))).isEqualTo(7);
        assertThatThrownBy(() -> Points.checkedId(7, Points.payload(8))).hasMessageContaining("point 7");
        assertThatThrownBy(() -> Points.checkedId(7, Payloads.empty())).hasMessageContaining("point 7");
    }
}
