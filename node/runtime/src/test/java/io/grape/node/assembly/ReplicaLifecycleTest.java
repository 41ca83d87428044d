package io.grape.node.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaLifecycleTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "removed, 10, 3, 9, true",
        "voter, 10, 1, 9, false",
        "learner, 10, 2, 9, false",
        "added again since the report, 10, 3, 11, false",
        "never reported, -1, 3, 0, false"
    })
    void replicaIsDeletedOnlyAfterItsReportedRemoval(
            String name, long reportedIndex, int nodeId, long localIndex, boolean expected) {
        var placement = new GroupReplicas(
                1,
                1,
                GroupPhase.SERVING,
                false,
                List.of(1),
                reportedIndex,
                List.of(1),
                List.of(2),
                List.of(),
                List.of(),
                List.of());
        assertThat(ReplicaLifecycle.isRemoved(placement, nodeId, index -> localIndex > index))
                .isEqualTo(expected);
    }
}
