package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.collection.UpdateException;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every error has the same meaningless message, so only its details can decide the response. */
class ErrorTranslationTest {
    private static final String TEXT = "text";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            COLLECTION_EXISTS  | NAME_IS_COLLECTION | 409 Wrong input: Collection `a` already exists! Do this
            COLLECTION_EXISTS  | NAME_IS_ALIAS      | 400 Wrong input: Collection `a` already exists! Do this
            UNKNOWN_COLLECTION | UNSPECIFIED        | 404 Not found: Collection `a` doesn't exist! Do this
            UNKNOWN_POINT      | UNSPECIFIED        | 404 Not found: No point with id a found: text
            UNKNOWN_POINT      | QUERY_INPUT        | 404 Not found: text
            UNKNOWN_SHARD_KEY  | NO_FALLBACK        | 404 Not found: text
            UNKNOWN_VECTOR     | UNSPECIFIED        | 400 Wrong input: Not existing vector name error: a; text
            DIMENSION_MISMATCH | UNSPECIFIED        | 400 Wrong input: Vector dimension error: expected dim: 4, got 3; text
            """)
    void statusAndPhraseFollowFromTheDetails(ErrorCode code, ErrorReason reason, String response) {
        ErrorDetails details = ErrorDetails.of(reason, "a").withValues(4, 3).withHint("do this");
        assertThat(describe(translate(code, details))).isEqualTo(response);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            COLLECTION_EXISTS  | 409 Wrong input: text
            UNKNOWN_COLLECTION | 404 Not found: Collection doesn't exist: text
            UNKNOWN_POINT      | 404 Not found: No point with id found: text
            UNKNOWN_SHARD_KEY  | 400 Bad request: text
            UNKNOWN_VECTOR     | 400 Wrong input: Not existing vector name error: ; text
            DIMENSION_MISMATCH | 400 Wrong input: Vector dimension error: text
            """)
    void errorWithoutDetailsHasTheDefaultOfItsCode(ErrorCode code, String response) {
        assertThat(describe(translate(code, ErrorDetails.NONE))).isEqualTo(response);
    }

    @ParameterizedTest
    @CsvSource({"-1, 0", "1, 1", "1000, 1", "8001, 9"})
    void retryAfterIsTheDelayRoundedUp(int delayMs, int seconds) {
        ApiException limited = translate(
                ErrorCode.RATE_LIMITED, ErrorDetails.about("write_rate_limit").withRetryAfterMs(delayMs));
        assertThat(limited.retryAfterSeconds()).isEqualTo(seconds);
    }

    @ParameterizedTest
    @CsvSource({"max_length, 400", "max_points_count, 500", "'', 500"})
    void partialWriteBlamesTheRequestOnlyForALongText(String setting, int status) {
        var violation = new GrapeException(ErrorCode.STRICT_MODE_VIOLATION, ErrorDetails.about(setting), TEXT);
        var partial = new UpdateException(violation, List.of(), new WriteResult(1, 1, 0, false, List.of()));
        assertThat(ApiException.of(partial).status()).isEqualTo(status);
    }

    @Test
    void grpcMessageDoesNotMentionJson() {
        ApiException invalid = translate(ErrorCode.VALIDATION_FAILED, ErrorDetails.NONE);
        assertThat(invalid).hasMessage("Validation error in JSON body: text");
        assertThat(invalid.grpcMessage()).isEqualTo("Validation error in body: text");
    }

    private static ApiException translate(ErrorCode code, ErrorDetails details) {
        return ApiException.of(new GrapeException(code, details, TEXT));
    }

    private static String describe(ApiException failure) {
        return failure.status() + " " + failure.getMessage();
    }
}
