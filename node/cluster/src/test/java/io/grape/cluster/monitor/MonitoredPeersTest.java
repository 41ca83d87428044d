package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.IgnoredReplies;
import io.grape.store.testing.TestMachines;
import java.util.List;
import org.junit.jupiter.api.Test;

class MonitoredPeersTest {
    private long leaderChanges;

    @Test
    void cachesPeersUntilLeaderChanges() {
        GroupStatus status = new GroupStatus();
        DataStateMachine state = TestMachines.data((_, _) -> new EmptyStore(), new IgnoredReplies(), 10, 10);
        HostedGroups groups = new HostedGroups(
                List.of(new HostedGroup(0, state, () -> 0, status)),
                new ShardRouter(InitialShardTable.of(16, 1, List.of(0, 1, 2))),
                0);
        MonitoredPeers peers = new MonitoredPeers(groups, () -> leaderChanges);
        assertThat(peers.current()).isEmpty();

        Statuses.lead(status, true, 1);
        leaderChanges++;

        assertThat(peers.current()).containsExactlyInAnyOrder(1, 2).isSameAs(peers.current());
    }
}
