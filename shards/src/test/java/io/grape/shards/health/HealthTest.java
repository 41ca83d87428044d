package io.grape.shards.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.health.Problem.Kind;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthTest {
    @ParameterizedTest
    @CsvSource({
        "REPLICATION_STALLED,2,YELLOW",
        "REPLICATION_STALLED,23,RED",
        "APPLY_STALLED,1,RED",
        "APPLY_STALLED,23,YELLOW",
        "SYNC_STALLED,23,RED",
        "STORAGE_FULL,1,RED",
        "STORAGE_FULL,2,YELLOW",
        "LAGGING,123,YELLOW",
        "DIVERGED,2,RED",
        "QUARANTINED,4,GREEN"
    })
    void colourDependsOnTheKindAndOnTheAffectedReplicas(Kind kind, String nodes, ClusterHealth expected) {
        List<Problem> problems = nodes.chars()
                .mapToObj(digit -> Problem.ofReplica(kind, digit - '0', 1, digit == '1', "fails"))
                .toList();
        for (int leader : List.of(1, Health.Group.UNKNOWN_LEADER)) {
            Health health = health(leader, problems);
            assertThat(health.status()).isEqualTo(expected);
            assertThat(health.reasons().isEmpty()).isEqualTo(expected == ClusterHealth.GREEN);
        }
    }

    @Test
    void stalledLeaderThatHasBeenReplacedIsYellow() {
        Health health = health(2, List.of(Problem.ofReplica(Kind.PIPELINE_STALLED, 1, 1, true, "stalls")));
        assertThat(health.status().label()).isEqualTo("yellow");
        assertThat(health.ofShardsIn(1)).isEqualTo(ShardHealth.DEGRADED);
        assertThat(health.ofShardsIn(2)).isEqualTo(ShardHealth.OK);
    }

    @Test
    void groupWithoutLeaderHasNoQuorum() {
        Health health = health(Health.Group.NO_LEADER, Problem.ofStatus(1, 1, -1, false, ""));
        assertThat(health.groupsWith(Kind.NO_QUORUM)).isOne();
        assertThat(health.ofShardsIn(1)).isEqualTo(ShardHealth.UNAVAILABLE);
    }

    @Test
    void problemOfOneCollectionLeavesOthersGreen() {
        Health health = health(
                1, List.of(Problem.of(Kind.MEMORY_LIMIT, 1, 1, true, "full").in(7)));
        assertThat(health.ofCollection(7)).isEqualTo(ClusterHealth.RED);
        assertThat(health.ofCollection(8)).isEqualTo(ClusterHealth.GREEN);
    }

    @Test
    void longReportKeepsTheProblemsOfLeaders() {
        List<Problem> problems = IntStream.range(0, 5000)
                .mapToObj(group -> Problem.ofReplica(Kind.LAGGING, 1, group, group == 4999, "lags"))
                .toList();
        assertThat(ProblemCodec.decode(ProblemCodec.encode(problems)))
                .startsWith(problems.getLast(), problems.getFirst());
    }

    @Test
    void unreadableReportIsNotGreen() {
        assertThat(health(1, ProblemCodec.decode(new byte[5])).status()).isEqualTo(ClusterHealth.YELLOW);
    }

    @ParameterizedTest
    @CsvSource({"45,YELLOW", "345,YELLOW", "23,RED"})
    void onlyVotersCountTowardsAQuorum(String unreachable, ClusterHealth expected) {
        var group = new Health.Group(1, List.of(1, 2, 3, 4, 5), List.of(1, 2, 3), 3, 1);
        List<Problem> problems = unreachable
                .chars()
                .mapToObj(digit -> Problem.ofReplica(Kind.UNREACHABLE, digit - '0', 1, false, "is down"))
                .toList();
        assertThat(new Health(List.of(group), problems).status()).isEqualTo(expected);
    }

    @Test
    void adviceLeavesTheClusterGreen() {
        Health health = health(1, List.of(Problem.of(Kind.PARTITIONING_ADVISED, 2, Problem.ALL, false, "partition")));
        assertThat(health.status()).isEqualTo(ClusterHealth.GREEN);
        assertThat(health.reasons()).isEmpty();
        assertThat(health.advice()).containsExactly("partition");
    }

    private static Health health(int leader, List<Problem> problems) {
        return new Health(List.of(new Health.Group(1, List.of(1, 2, 3), List.of(1, 2, 3), 3, leader)), problems);
    }
}
