package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Metric;
import io.grape.node.config.NodeConfigFile;
import io.grape.raft.journal.JournalSet;
import io.grape.server.TestPorts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentSizeTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"16, 32", "32, 16"})
    void journalKeepsTheSegmentSizeThatItWasCreatedWith(int createdMib, int configuredMib) {
        try (EmbeddedGrape grape = start(createdMib)) {
            grape.client().createCollection("points", 1, Metric.DOT).upsert(Point.of(1, new float[] {1}));
        }

        try (EmbeddedGrape grape = start(configuredMib)) {
            assertThat(grape.client().collection("points").count(Filter.all()).points())
                    .isOne();
        }
        assertThat(JournalSet.storedSegmentBytes(directory.resolve("journal"))).isEqualTo((long) createdMib << 20);
    }

    private EmbeddedGrape start(int segmentMib) {
        Map<String, String> variables =
                Map.of("GRAPE_JOURNAL_SEGMENT_MIB", Integer.toString(segmentMib), "GRAPE_THREADING", "shared");
        return EmbeddedGrape.start(NodeConfigFile.single(directory, TestPorts.free(), variables));
    }
}
