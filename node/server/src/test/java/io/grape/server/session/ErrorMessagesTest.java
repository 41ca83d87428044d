package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ErrorMessagesTest {
    /** Codes from this value up are mostly startup or client-side errors; see docs/reference/errors.md. */
    private static final int FIRST_LOCAL_CODE = 100;

    @Test
    void everyResponseCodeHasMessage() {
        Set<ErrorCode> responseCodes = EnumSet.allOf(ErrorCode.class).stream()
                .filter(code -> code.value() > 0 && code.value() < FIRST_LOCAL_CODE)
                .collect(Collectors.toSet());
        responseCodes.addAll(Set.of(ErrorCode.INVALID_CONFIGURATION, ErrorCode.NODE_NOT_EMPTY, ErrorCode.INTERNAL));

        assertThat(responseCodes)
                .hasSizeGreaterThan(FIRST_LOCAL_CODE / 4)
                .allSatisfy(code -> assertThat(ErrorMessages.text(code))
                        .isNotEqualTo(code.name())
                        .contains(" "));
    }
}
