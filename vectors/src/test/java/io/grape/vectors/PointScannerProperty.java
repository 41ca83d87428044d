package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks pagination by id against a sorted map, with writes between pages. */
class PointScannerProperty {
    @SeededTest(cases = 40)
    void pagesReturnSnapshotContentsInIdOrder(
            @Range(min = 0, max = 300) int operations, @Range(min = 1, max = 60) int limit, long seed)
            throws IOException {
        Path directory = Files.createTempDirectory("store");
        try (PointStore store = PointStore.open(TestVectors.config(directory, 2, Metric.DOT));
                PointScanner scanner = new PointScanner(store)) {
            Random random = new Random(seed);
            // In unsigned order, negative ids sort last.
            Map<Long, Float> model = new TreeMap<>(Long::compareUnsigned);
            long version = write(store, model, random, operations, 0);
            Map<Long, Float> expected = new TreeMap<>(Long::compareUnsigned);
            expected.putAll(model);

            List<Long> ids = new ArrayList<>();
            long snapshotSequence = PointScanner.LATEST_SNAPSHOT;
            long lastId = 0;
            boolean hasMore = true;
            while (hasMore) {
                int found = scanner.scan(
                        snapshotSequence == PointScanner.LATEST_SNAPSHOT, 0, lastId, limit, snapshotSequence);
                assertThat(found).isBetween(expected.isEmpty() ? 0 : 1, limit);
                for (int i = 0; i < found; i++) {
                    lastId = scanner.idLow(i);
                    ids.add(lastId);
                    assertThat(scanner.vector(i).getFloat(0)).isEqualTo(expected.get(lastId));
                    assertThat(scanner.payloadLength(i)).isZero();
                    assertThat(scanner.idHigh(i)).isZero();
                }
                snapshotSequence = scanner.snapshotSequence();
                hasMore = scanner.hasMore();
                scanner.finish();
                version = write(store, model, random, 5, version);
            }
            assertThat(ids).containsExactlyElementsOf(expected.keySet());
            assertThat(scanner.scan(true, 0, 0, limit, store.size() + version + 1_000))
                    .isEqualTo(PointScanner.SNAPSHOT_NOT_REACHED);
            scanner.finish();
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    private static long write(
            PointStore store, Map<Long, Float> model, Random random, int operations, long startVersion) {
        long version = startVersion;
        for (int i = 0; i < operations; i++) {
            version++;
            long id = random.nextInt(200) - 100;
            if (random.nextInt(4) == 0) {
                store.delete(0, id, version);
                model.remove(id);
            } else {
                TestVectors.put(store, id, version, version, 1);
                model.put(id, (float) version);
            }
        }
        return version;
    }
}
