package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatetimeCandidatesTest {
    private static final Filter.DatetimeRange EXPIRED = new Filter.DatetimeRange(
            PayloadPath.parse("until"), new Bounds<>(null, null, null, Instant.parse("2030-01-01T00:00:00Z")));

    @Test
    void candidatesAreTheIndexedMatchesAndTheRowsThatAwaitIndexing(@TempDir Path directory) throws IOException {
        try (var fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withExpiry("until"))) {
            fixture.store.put(IndexFixture.row(0, "{\"until\":\"2029-01-01\"}"));
            fixture.store.put(IndexFixture.row(1, "{\"until\":\"2031-01-01\"}"));
            fixture.store.put(IndexFixture.row(2, "{\"until\":17}"));
            fixture.store.publish();
            assertThat(candidates(fixture)).containsExactly(0, 1, 2);
            fixture.task.indexBatch(100);
            assertThat(candidates(fixture)).containsExactly(0);

            fixture.store.delete(0, 0);
            fixture.store.put(IndexFixture.row(3, "{}"));
            fixture.store.publish();
            assertThat(candidates(fixture)).containsExactly(0, 3);
            fixture.task.indexBatch(100);
            assertThat(candidates(fixture)).isEmpty();
        }
    }

    private static int[] candidates(IndexFixture fixture) {
        return fixture.search(searcher -> searcher.candidates(EXPIRED).toArray());
    }
}
