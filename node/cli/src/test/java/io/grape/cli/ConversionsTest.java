package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.collection.Consistency;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class ConversionsTest {
    private final ConsistencyConverter converter = new ConsistencyConverter();

    @Test
    void parsesConsistencyLevels() {
        assertThat(converter.convert("linearizable")).isEqualTo(Consistency.LINEARIZABLE);
        assertThat(converter.convert("local")).isEqualTo(Consistency.LOCAL);
        assertThat(converter.convert("at-least:42")).isEqualTo(new Consistency(Consistency.Kind.AT_LEAST_POSITION, 42));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "eventual", "at-least:", "at-least:-1", "at-least:9999999999999999999"})
    void rejectsInvalidConsistencyLevel(String text) {
        assertThatThrownBy(() -> converter.convert(text)).isInstanceOf(TypeConversionException.class);
    }
}
