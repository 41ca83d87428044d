package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Point;
import io.grape.model.query.Hit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class LedgerCheckTest {
    private final LedgerCheck check =
            new LedgerCheck(Map.of(1L, new ChaosClient.LedgerEntry(5, 10), 2L, new ChaosClient.LedgerEntry(6, 20)));

    @Test
    void everyPointMustBeChecked() {
        verify(1, 1, 5, 10);
        assertThat(check.violations()).singleElement().asString().contains("1 of 2", "point 2");

        verify(3, 2, 6, 20);
        assertThat(check.violations()).isEmpty();
    }

    @Test
    void missingAndWrongPointsAreViolations() {
        check.verify(1, new long[] {1}, List.of());
        verify(1, 2, 6, 21);
        verify(2, 2, 7, 20);

        assertThat(check.violations()).hasSize(3);
    }

    private void verify(int node, long id, long version, float value) {
        Point point = Point.of(id, new float[] {value});
        check.verify(
                node,
                new long[] {id},
                List.of(new Hit(point.id(), version, 0, point.payload(), point.vectors(), null)));
    }
}
