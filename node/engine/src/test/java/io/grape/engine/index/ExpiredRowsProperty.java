package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;

/** Compares what a searcher sees with a model, while points are written and indexed and the time moves in both directions. */
class ExpiredRowsProperty {
    private static final long START_MS = 1_900_000_000_000L;
    private static final int IDS = 300;
    private static final Filter EVEN = Filter.field("even").eq(true);

    @TempDir
    Path directory;

    private final TreeMap<Long, Long> deadlinesMs = new TreeMap<>();

    @SeededTest(cases = 6)
    void readsSeeExactlyThePointsThatHaveNotExpired(long seed) throws IOException {
        var random = new SplittableRandom(seed);
        long nowMs = START_MS;
        try (var fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withExpiry("until"))) {
            for (int step = 0; step < 150; step++) {
                switch (random.nextInt(5)) {
                    case 0 -> write(fixture, random, nowMs);
                    case 1 -> fixture.task.indexBatch(random.nextInt(IDS));
                    case 2 -> nowMs += random.nextInt(-70_000, 70_000);
                    default -> nowMs += random.nextInt(-100, 400);
                }
                check(fixture, nowMs);
            }
        }
    }

    private void write(IndexFixture fixture, SplittableRandom random, long nowMs) {
        int spreadMs = random.nextBoolean() ? 1_000 : 100_000;
        for (long id : random.longs(random.nextInt(IDS), 0, IDS).toArray()) {
            if (random.nextInt(10) == 0) {
                fixture.store.delete(0, id);
                deadlinesMs.remove(id);
            } else {
                long deadlineMs = nowMs + random.nextInt(-spreadMs / 4, spreadMs);
                String payload =
                        "{\"until\":\"%s\",\"even\":%b}".formatted(Instant.ofEpochMilli(deadlineMs), id % 2 == 0);
                fixture.store.put(IndexFixture.row(id, payload));
                deadlinesMs.put(id, deadlineMs);
            }
        }
        fixture.store.publish();
    }

    private void check(IndexFixture fixture, long nowMs) {
        List<Long> expected = deadlinesMs.keySet().stream()
                .filter(id -> deadlinesMs.get(id) > nowMs)
                .toList();
        fixture.search(all -> {
            PayloadSearcher searcher = all.at(nowMs);
            StoreView view = searcher.view().store();
            RowCursor cursor = searcher.visible().ascendingIds(PointId.of(0));
            assertThat(IntStream.generate(cursor::next)
                            .takeWhile(row -> row != StoreView.NO_ROW)
                            .mapToObj(view::idLow))
                    .isEqualTo(expected);
            assertThat(searcher.visible().count()).isEqualTo(expected.size());
            assertThat(searcher.select(Filter.all()).rows().stream()
                            .mapToObj(view::idLow)
                            .sorted())
                    .isEqualTo(expected);
            return assertThat(searcher.select(EVEN).rows().stream()
                            .mapToObj(view::idLow)
                            .sorted())
                    .isEqualTo(expected.stream().filter(id -> id % 2 == 0).toList());
        });
    }
}
