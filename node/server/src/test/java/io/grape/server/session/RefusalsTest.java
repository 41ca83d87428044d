package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    /** Codes from this value up are mostly startup or client-side errors; see docs/reference/errors.md. */
    private static final int FIRST_OF_A_PROCESS = 100;

    @Test
    void everyCodeThatAnswersARequestSaysWhatToDo() {
        Set<ErrorCode> answers = EnumSet.allOf(ErrorCode.class).stream()
                .filter(code -> code.value() > 0 && code.value() < FIRST_OF_A_PROCESS)
                .collect(Collectors.toSet());
        answers.addAll(Set.of(ErrorCode.INVALID_CONFIGURATION, ErrorCode.NODE_NOT_EMPTY, ErrorCode.INTERNAL));

        assertThat(answers)
                .hasSizeGreaterThan(FIRST_OF_A_PROCESS / 4)
                .allSatisfy(code -> assertThat(Refusals.text(code))
                        .isNotEqualTo(code.name())
                        .contains(" "));
    }
}
