package io.grape.cluster.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.pipeline.GroupStatus;
import io.grape.shards.ShardRouter;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.digest.CheckResult;
import io.grape.store.digest.ShardContents;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.storage.Quarantine;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.IgnoredReplies;
import io.grape.store.testing.TestMachines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the monitors of one group in virtual time. Node 0 is the leader. */
class ReplicaHealthMonitorTest {
    private static final long MARK_INDEX = 5;

    private final List<ReplicaHealthMonitor> monitors = new ArrayList<>();
    private final List<Quarantine> quarantines = new ArrayList<>();
    private final List<Integer> resigned = new ArrayList<>();
    private final List<HostedGroups> nodes = new ArrayList<>();
    private long nowNs;
    private int frames;

    @ParameterizedTest
    @CsvSource({"baa, 0", "aba, 1", "baaaa, 0"})
    void onlyTheMinorityIsQuarantined(String contents, int damaged) {
        check(contents);

        assertThat(resigned).containsExactly(damaged);
        assertThat(quarantines.remove(damaged).reason()).contains("majority");
        assertThat(quarantines).noneMatch(Quarantine::isActive);
        nodes.remove(damaged);
        assertThat(nodes).allMatch(intact -> intact.quarantinedPeers(1).equals(Set.of(damaged)));
        assertThat(monitors).noneMatch(monitor -> monitor.isUndecided(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab", "abc"})
    void disputeWithoutMajorityIsReportedByEveryMember(String contents) {
        check(contents);

        assertThat(resigned).isEmpty();
        assertThat(monitors).allMatch(monitor -> monitor.isUndecided(1));
    }

    @Test
    void equalReplicasSendNothing() {
        check("aaa");

        assertThat(frames).isZero();
    }

    /** Runs a consistency check on replicas whose contents are given by one letter each. */
    private void check(String contents) {
        ShardRouter router = new ShardRouter(InitialShardTable.of(
                16, 1, IntStream.range(0, contents.length()).boxed().toList()));
        for (int i = 0; i < contents.length(); i++) {
            int nodeId = i;
            HostedGroups groups = new HostedGroups(List.of(newGroup(0), newGroup(1)), router, nodeId);
            nodes.add(groups);
            quarantines.add(groups.get(1).state().quarantine());
            ShardContents scanned =
                    new ShardContents(MARK_INDEX, Map.of(0, new ContentDigest(1, contents.charAt(i), 0)), Map.of());
            CheckResult result = new FixedResult(1, scanned, contents.charAt(i) != contents.charAt(0));
            monitors.add(new ReplicaHealthMonitor(
                    groups, _ -> result, this::send, groupId -> resigned.add(nodeId), () -> nowNs));
        }
        for (int step = 0; step < 100; step++) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(100);
            monitors.forEach(ReplicaHealthMonitor::doWork);
        }
    }

    private boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
        frames++;
        monitors.get(nodeId).onReport(frame, offset);
        return true;
    }

    private static HostedGroup newGroup(int groupId) {
        return new HostedGroup(
                groupId,
                TestMachines.data((_, _) -> new EmptyStore(), new IgnoredReplies(), 10, 10),
                () -> 0,
                new GroupStatus());
    }

    private record FixedResult(int groupId, ShardContents contents, boolean differsFromLeader) implements CheckResult {}
}
