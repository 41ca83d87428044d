package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ResidencyTest {
    private static final int DIMENSION = 768;
    private static final int INDEXED_ROWS = 260;

    @TempDir
    Path directory;

    @Test
    void reopenedGraphIsResidentAndVectorsAreMappedForRandomAccess() throws IOException {
        PointStoreConfig config =
                PointStoreConfig.of(directory, List.of(Column.dense(0, DIMENSION, Metric.COSINE)), 1L << 32);
        try (PointStore store = TestStores.open(config);
                GraphIndexer indexer = store.newIndexer(0, GraphConfig.of(DIMENSION))) {
            Random random = new Random(1);
            for (int id = 0; id < 2_000; id++) {
                TestVectors.put(store, id, 1, TestVectors.random(random, DIMENSION));
            }
            indexer.buildWork(INDEXED_ROWS);
            TestStores.checkpoint(store, 1);
        }
        try (PointStore store = TestStores.open(config);
                GraphIndexer _ = store.newIndexer(0, GraphConfig.of(DIMENSION))) {
            assertThat(mappingFields("graph-", "Rss: *(\\d+)")
                            .mapToInt(Integer::parseInt)
                            .sum())
                    .isGreaterThanOrEqualTo(INDEXED_ROWS * 640 / 1024);
            assertThat(mappingFields("segment-", "VmFlags:([a-z ]+)")).anyMatch(flags -> flags.contains(" rr"));
        }
    }

    private Stream<String> mappingFields(String filePrefix, String field) throws IOException {
        return Pattern.compile(Pattern.quote(directory.toRealPath() + "/" + filePrefix) + ".*?" + field, Pattern.DOTALL)
                .matcher(Files.readString(Path.of("/proc/self/smaps")))
                .results()
                .map(match -> match.group(1));
    }
}
