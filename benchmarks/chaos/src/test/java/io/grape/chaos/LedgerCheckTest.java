package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.StoredPoint;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LedgerCheckTest {
    private final LedgerCheck check =
            new LedgerCheck(Map.of(1L, new ChaosClient.LedgerEntry(5, 10), 2L, new ChaosClient.LedgerEntry(6, 20)));

    @Test
    void everyPointMustBeChecked() {
        check.verify(1, new StoredPoint(0, 1, 5, new float[] {10}, null));
        assertThat(check.violations()).singleElement().asString().contains("1 of 2", "point 2");

        check.verify(3, new StoredPoint(0, 2, 6, new float[] {20}, null));
        assertThat(check.violations()).isEmpty();
    }

    @Test
    void missingAndWrongPointsAreViolations() {
        check.verify(1, new StoredPoint(0, 1, StoredPoint.ABSENT, null, null));
        check.verify(1, new StoredPoint(0, 2, 6, new float[] {21}, null));
        check.verify(2, new StoredPoint(0, 2, 7, new float[] {20}, null));

        assertThat(check.violations()).hasSize(3);
    }
}
