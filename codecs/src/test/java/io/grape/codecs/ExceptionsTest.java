package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ExceptionsTest {
    @Test
    void exceptionExposesCodeAndMessage() {
        GrapeException exception = new GrapeException(ErrorCode.INVALID_K, "k must be at least 1");
        assertThat(exception.code()).isSameAs(ErrorCode.INVALID_K);
        assertThat(exception).hasMessage("k must be at least 1").hasNoCause();
    }

    @Test
    void exceptionRetainsCause() {
        IOException cause = new IOException("No space left on device");
        GrapeException exception = new GrapeException(ErrorCode.STORAGE_FULL, "free some space", cause);
        assertThat(exception.code()).isSameAs(ErrorCode.STORAGE_FULL);
        assertThat(exception).hasCause(cause);
    }
}
