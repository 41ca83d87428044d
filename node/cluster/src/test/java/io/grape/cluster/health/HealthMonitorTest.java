package io.grape.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.cluster.monitor.ClusterClock;
import io.grape.cluster.monitor.LinkMonitor;
import io.grape.cluster.monitor.PeerComparisons;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.cluster.monitor.WaitSampler;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.ShardRouter;
import io.grape.shards.health.Problem;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.state.StateLimits;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
    private static final int JDK = Runtime.version().feature();

    private final ShardRouter router = new ShardRouter(InitialShardTable.of(1, 1, List.of(1, 2)));
    private final MetadataStateMachine state = new MetadataStateMachine(
            new ClusterState(router),
            new Replies() {
                @Override
                public void written(long session, long correlation, long index, int changed, boolean duplicate) {}

                @Override
                public void rejected(long session, long correlation, ErrorCode code) {}
            },
            new StateLimits(16, 4));
    private final ExpandableArrayBuffer sent = new ExpandableArrayBuffer();
    private long nowNs;
    private final HealthMonitor monitor = monitorOf(1);

    @Test
    void peerWithAnotherMajorJdkIsReported() {
        PeerReports peer = new PeerReports(groupsOf(2), this::deliver, () -> 0, JDK + 1, () -> nowNs);
        nowNs += TimeUnit.SECONDS.toNanos(1);
        peer.send(List.of());

        assertThat(reasons(Problem.Kind.JDKS_DIFFER))
                .singleElement(STRING)
                .startsWith("node 1 runs JDK " + JDK + " and node 2 runs JDK " + (JDK + 1));
    }

    @Test
    void peerWithTheSameJdkIsNotReported() {
        PeerReports peer = new PeerReports(groupsOf(2), this::deliver, () -> 0, JDK, () -> nowNs);
        nowNs += TimeUnit.SECONDS.toNanos(1);
        peer.send(List.of());
        assertThat(reasons(Problem.Kind.JDKS_DIFFER)).isEmpty();
    }

    @Test
    void skippedEntryIsReported() {
        assertThat(reasons(Problem.Kind.ENTRY_SKIPPED)).isEmpty();

        Requests unreadable = new Requests().alter(1, 1, 1, "not JSON");
        state.apply(1, EntryType.COMMAND.value(), unreadable.buffer(), 0, unreadable.length());

        assertThat(reasons(Problem.Kind.ENTRY_SKIPPED))
                .singleElement(STRING)
                .startsWith("the replica of group 0 on node 1 has skipped the committed entry 1 (ALTER_COLLECTION)");
        assertThat(monitor.health().groupsWith(Problem.Kind.ENTRY_SKIPPED)).isOne();
    }

    private List<String> reasons(Problem.Kind kind) {
        nowNs += HealthMonitor.INTERVAL_NS;
        monitor.doWork();
        return monitor.observations().stream()
                .filter(problem -> problem.kind() == kind)
                .map(Problem::message)
                .toList();
    }

    private boolean deliver(int nodeId, DirectBuffer message, int offset, int length) {
        sent.putBytes(0, message, offset, length);
        monitor.onReport(sent, 0);
        return true;
    }

    private HostedGroups groupsOf(int nodeId) {
        return new HostedGroups(
                List.of(new HostedGroup(HostedGroups.METADATA, state, () -> 0, new GroupStatus())), router, nodeId);
    }

    private HealthMonitor monitorOf(int nodeId) {
        PeerSender nowhere = (_, _, _, _) -> true;
        var probe = new PipelineProbe(List::of, () -> false, () -> nowNs);
        var sources = new HealthMonitor.Sources(
                groupsOf(nodeId),
                state.cluster(),
                new ForeignPeers(() -> nowNs),
                () -> 0,
                List::of,
                List.of(probe, probe),
                new DutyCycles(),
                Set::of,
                new PeerComparisons(
                        new LinkMonitor(nodeId, List::of, nowhere, _ -> {}, List.of(), TimeUnit.SECONDS.toNanos(1), 0),
                        new SlowNodeDetector(
                                nodeId,
                                new WaitSampler(List.of(), () -> 0, 0),
                                SlowNodeDetector.Timing.DEFAULT,
                                true,
                                _ -> {},
                                0),
                        new ClusterClock(nodeId, () -> nowNs, () -> 1, _ -> true)),
                _ -> false,
                DiskSpaceMonitor.UNLIMITED,
                NodeLimits.defaults());
        return new HealthMonitor(sources, nowhere, () -> nowNs);
    }
}
