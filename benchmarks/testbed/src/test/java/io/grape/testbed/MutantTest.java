package io.grape.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class MutantTest {
    @ParameterizedTest
    @EnumSource(Mutant.class)
    void targetMethodsExist(Mutant mutant) throws IOException {
        assertThat(mutant.validateMutations()).isPositive();
        assertThat(Mutant.of(mutant.commandName())).isEqualTo(mutant);
    }

    @Test
    void rejectsUnknownName() {
        assertThatThrownBy(() -> Mutant.of("none")).hasMessageContaining("no-sync-before-ack");
    }
}
