package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.collection.Consistency;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class ConversionsTest {

    @Test
    void parsesConsistencyLevels() {
        assertThat(Converters.consistency("linearizable")).isEqualTo(Consistency.LINEARIZABLE);
        assertThat(Converters.consistency("local")).isEqualTo(Consistency.LOCAL);
        assertThat(Converters.consistency("at-least:42"))
                .isEqualTo(new Consistency(Consistency.Kind.AT_LEAST_POSITION, 42));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "eventual", "at-least:", "at-least:-1", "at-least:9999999999999999999"})
    void rejectsInvalidConsistencyLevel(String text) {
        assertThatThrownBy(() -> Converters.consistency(text)).isInstanceOf(TypeConversionException.class);
    }
}
