package io.grape.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ParsersTest {
    @Test
    void longNamesAreNotRetained() {
        Parsers parsers = Parsers.json();
        byte[] json = ("{\"" + "k".repeat(40_000) + "\":1}").getBytes(StandardCharsets.UTF_8);

        List<String> names = Stream.generate(
                        () -> parsers.parse(json).propertyNames().iterator().next())
                .limit(30)
                .toList();

        assertThat(names.getFirst()).isSameAs(names.get(1)).isNotSameAs(names.getLast());
    }
}
