package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.raft.core.RaftTiming;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeConfigTest {
    private static final long MS = 1_000_000;

    @TempDir
    Path directory;

    private RaftTiming timingOf(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), yaml);
        return NodeConfigFile.load(file).raftTiming();
    }

    @Test
    void raftSettingsArePassedToCore() throws IOException {
        RaftTiming timing = timingOf("raft: {heartbeat-ms: 20, election-timeout-ms: 300, lease-percent: 80}");
        assertThat(timing.heartbeatIntervalNs()).isEqualTo(20 * MS);
        assertThat(timing.electionTimeoutNs()).isEqualTo(300 * MS);
        assertThat(timing.leaseNs()).isEqualTo(240 * MS);
        assertThat(timing.commitDelayNs()).isEqualTo(2 * MS);
    }

    @Test
    void defaultsHaveNoLease() throws IOException {
        RaftTiming timing = timingOf("node: {id: 0}");
        assertThat(timing.leaseNs()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"50, 400, 100", "50, 300, 75", "50, 200, 50", "50, 5000, 100"})
    void livenessIntervalIsQuarterTimeoutClampedToOneOrTwoHeartbeats(
            int heartbeatMs, int timeoutMs, int expectedIntervalMs) throws IOException {
        RaftTiming timing =
                timingOf("raft: {heartbeat-ms: %d, election-timeout-ms: %d}".formatted(heartbeatMs, timeoutMs));

        assertThat(timing.livenessIntervalNs()).isEqualTo(expectedIntervalMs * MS);
    }

    @Test
    void checkpointsAreStaggeredAcrossGroups() {
        NodeConfig config = NodeConfig.single(directory, 9);
        List<CheckpointPolicy> policies = IntStream.rangeClosed(1, 1024)
                .mapToObj(config::checkpointPolicy)
                .toList();

        assertThat(policies).extracting(CheckpointPolicy::intervalNs).doesNotHaveDuplicates();
        assertThat(policies).extracting(CheckpointPolicy::journalBytes).doesNotHaveDuplicates();
    }
}
