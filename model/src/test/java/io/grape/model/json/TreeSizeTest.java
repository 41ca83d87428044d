package io.grape.model.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TreeSizeTest {
    private static long estimate(String... parts) {
        TreeSize size = new TreeSize();
        for (String part : parts) {
            size.add(part.getBytes(StandardCharsets.UTF_8));
        }
        return size.bytes();
    }

    @Test
    void structureCountsOnlyOutsideStrings() {
        assertThat(estimate("\"\\", "\"[{},{}]\"")).isEqualTo(estimate("\"123456789\""));
        assertThat(estimate("[\"\\\\\",{},{}]")).isGreaterThan(5 * estimate("\"123456789\""));
    }
}
