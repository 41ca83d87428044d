package io.grape.durability.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterIdentityTest {
    private static final ClusterIdentity RESTORED = new ClusterIdentity(-5, List.of(2, 4), List.of(0, 1, 3));

    @Test
    void fileRoundTripsAndDetectsCorruption(@TempDir Path directory) throws IOException {
        assertThat(ClusterIdentity.read(directory).clusterId()).isZero();
        RESTORED.write(directory);
        assertThat(ClusterIdentity.read(directory)).isEqualTo(RESTORED);

        Path file = directory.resolve("cluster.identity");
        Files.writeString(file, Files.readString(file).replace("2,4", "2,5"));
        assertThatThrownBy(() -> ClusterIdentity.read(directory)).hasMessageContaining("is corrupt");
    }

    @Test
    void restoredClusterIgnoresConfiguredInitialMembers() {
        List<Integer> configured = List.of(1, 2);
        assertThat(ClusterIdentity.of(0).initialVoters(1, configured)).isEqualTo(configured);
        assertThat(ClusterIdentity.of(-5).initialVoters(1, configured)).isEmpty();
        assertThat(RESTORED.initialVoters(1, configured)).containsExactly(2, 4);
        assertThat(RESTORED.initialVoters(2, configured)).isEmpty();
    }

    @Test
    void rejectsOtherNode() {
        RESTORED.validate(2);
        assertThatThrownBy(() -> RESTORED.validate(1)).hasMessageContaining("node.id is 1");
    }
}
