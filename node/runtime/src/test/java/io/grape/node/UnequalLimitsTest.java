package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import io.grape.store.config.NodeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three in-process nodes with different limits, as during a rolling configuration change. */
@Tag("extended")
class UnequalLimitsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void replicasAgreeDespiteDifferentLimits(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory, TestSettings.checkpoints(1_000, 300, 200, 256))) {
            IntStream.rangeClosed(1, 3).forEach(nodeId -> nodes.start(nodeId, withMaxCollections(nodeId)));
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                assertThatThrownBy(() ->
                                IntStream.range(0, 64).forEach(i -> client.createCollection("c" + i, 1, Metric.DOT)))
                        .isInstanceOfSatisfying(
                                GrapeException.class,
                                ex -> assertThat(ex.code()).isEqualTo(ErrorCode.COLLECTION_LIMIT));

                Wait.until("the metadata replicas to converge", () -> distinctStateHashes(client) == 1);
            }
        }
    }

    private static long distinctStateHashes(GrapeClient client) {
        return IntStream.rangeClosed(1, 3)
                .mapToLong(nodeId -> client.node(nodeId).statusAsync(0).join().stateHash())
                .distinct()
                .count();
    }

    private static NodeLimits withMaxCollections(int maxCollections) {
        return new NodeLimits(
                128 << 10, 1024, 1024, 1024, 16, 64, maxCollections, 256 << 10, 8L << 30, 32L << 30, 0, 86_400, 10);
    }
}
