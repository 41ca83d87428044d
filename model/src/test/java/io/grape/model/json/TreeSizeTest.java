package io.grape.model.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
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

    @Test
    void estimateDoesNotDependOnHowTheTextIsSplit() {
        long seed = Long.getLong("grape.test.seed", 1);
        Random random = new Random(seed);
        String characters = "0123456789".repeat(4) + ",,,,-. e[]{}:\"\\\u00ac";
        for (int i = 0; i < 500; i++) {
            String[] parts = random.ints(100, 0, characters.length())
                    .mapToObj(at -> characters.substring(at, at + 1))
                    .toArray(String[]::new);
            assertThat(estimate(String.join("", parts))).as("seed %d", seed).isEqualTo(estimate(parts));
        }
    }
}
