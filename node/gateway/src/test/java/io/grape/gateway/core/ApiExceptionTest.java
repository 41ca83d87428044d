package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.junit.jupiter.api.Test;

class ApiExceptionTest {
    @Test
    void corruptionErrorNamesTheFile() {
        ApiException error = ApiException.of(new GrapeException(ErrorCode.DATA_CORRUPT, "file segment-0-0 is corrupt"));

        assertThat(error).hasMessageContaining("segment-0-0");
        assertThat(error.status()).isEqualTo(500);
    }

    @Test
    void phraseAppearsEvenIfTheExplanationHasNoName() {
        assertThat(ApiException.of(new GrapeException(ErrorCode.UNKNOWN_COLLECTION, "no collection has id 7")))
                .hasMessage("Not found: Collection doesn't exist: no collection has id 7");
    }

    @Test
    void lostDriverIsTransient() {
        assertThat(ApiException.of(new GrapeException(ErrorCode.IO_FAILURE, "lost"))
                        .status())
                .isEqualTo(503);
    }
}
