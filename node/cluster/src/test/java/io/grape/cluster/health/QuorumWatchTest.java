package io.grape.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.health.Health;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QuorumWatchTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final List<Health.Group> GROUPS = List.of(
            new Health.Group(1, List.of(0, 1, 2), List.of(0, 1, 2), 3, Health.Group.NO_LEADER),
            new Health.Group(2, List.of(2, 3, 4), List.of(2, 3, 4), 3, Health.Group.UNKNOWN_LEADER),
            new Health.Group(3, List.of(1, 2, 3), List.of(1, 2, 3), 3, Health.Group.UNKNOWN_LEADER));

    private final QuorumWatch watch = new QuorumWatch(0);

    @Test
    void quorumIsMissingAfterFiveSecondsWithoutALeaderOrAMajority() {
        watch.update(GROUPS, Set.of(3, 4), 0);
        watch.update(GROUPS, Set.of(3, 4), 4 * SECOND_NS);
        assertThat(watch.reason(1)).isNull();

        watch.update(GROUPS, Set.of(3, 4), 5 * SECOND_NS);
        assertThat(watch.reason(1)).contains("group 1 for 5 s", "elected no leader");
        assertThat(watch.reason(2)).contains("unreachable nodes [3, 4]");
        assertThat(watch.reason(3)).isNull();
    }

    @Test
    void recoveryRestartsTheWait() {
        watch.update(GROUPS, Set.of(), 0);
        watch.update(List.of(), Set.of(), 6 * SECOND_NS);
        watch.update(GROUPS, Set.of(), 7 * SECOND_NS);
        assertThat(watch.reason(1)).isNull();
    }
}
