package io.grape.store.admission;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.capacity.NodeResources;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.StateMachine;
import java.util.List;

/** Admits writes as the leader of one data group does, with a heap of 256 MiB. */
public record TestAdmission(long maxInFlightBytes) {
    /** Runs the checks of the ingress thread. */
    public ErrorCode validate(RequestView request, StateMachine state) {
        HostedGroup group = leader(1, state);
        return admission(group).check(request, group, 0);
    }

    /** Runs the checks of the admission thread. */
    public CandidateScan checkOperations(RequestView request, StateMachine state) {
        HostedGroup group = leader(1, state);
        return admission(group).checkOperations(request, group, _ -> {});
    }

    private WriteAdmission admission(HostedGroup group) {
        var groups = new HostedGroups(
                List.of(leader(HostedGroups.METADATA, group.state()), group),
                new ShardRouter(InitialShardTable.of(1, 1, List.of(0))));
        var limits = new WriteLimits(
                NodeLimits.defaults(), maxInFlightBytes, 256 << 20, NodeResources.unlimited(() -> 0, () -> 0), () -> 0);
        // The only member supports no more than the active version.
        var features = new FeatureGate(groups, _ -> group.state().featureVersion());
        return new WriteAdmission(groups, limits, features, _ -> Principal.ANONYMOUS, (_, _) -> ErrorCode.OK);
    }

    private static HostedGroup leader(int groupId, StateMachine state) {
        GroupStatus status = new GroupStatus();
        Statuses.lead(status, true, 1);
        return new HostedGroup(groupId, state, () -> appliedIndex(state), status);
    }

    private static long appliedIndex(StateMachine state) {
        return state.sample().appliedIndex();
    }
}
