package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.RetryAdvice;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the retry column of docs/reference/errors.md matches the Java client. */
@Tag("extended")
class RetryAdvicePageTest {
    private static final int NAME_COLUMN = 2;
    private static final int RETRY_COLUMN = 4;

    @Test
    void documentedRetryAdviceMatchesClient() throws IOException {
        Path page = Repository.find().root().resolve("docs/reference/errors.md");
        List<String[]> rows = Files.readAllLines(page).stream()
                .filter(line -> line.matches("\\| *\\d+ \\|.*"))
                .map(line -> line.split(" *\\| *"))
                .toList();
        assertThat(rows).hasSizeGreaterThan(30).allSatisfy(row -> {
            RetryAdvice advice = RetryAdvice.of(ErrorCode.valueOf(row[NAME_COLUMN]));
            assertThat(row[RETRY_COLUMN].replace("-", "no"))
                    .as(row[NAME_COLUMN])
                    .isEqualTo(label(advice));
        });
    }

    private static String label(RetryAdvice advice) {
        return switch (advice) {
            case ANOTHER_NODE -> "elsewhere";
            case LATER -> "later";
            case SAME_SEQUENCE -> "same sequence";
            case READ_BACK, CHANGE_REQUEST, OPERATOR, NEVER -> "no";
        };
    }
}
