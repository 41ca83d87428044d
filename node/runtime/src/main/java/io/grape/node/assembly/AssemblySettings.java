package io.grape.node.assembly;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.cluster.placement.JoinRequestHandler;
import io.grape.cluster.placement.PlacementPolicy;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.reads.control.NodeIdentity;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.table.NodeSpec;
import io.grape.store.config.NodeLimits;
import java.util.List;

/**
 * The settings of the components in a {@link NodeAssembly}. A node derives them from its configuration, and the
 * simulator uses much smaller sizes.
 *
 * @param identity the node's id, and what its status replies report
 * @param members the configured cluster members
 * @param spec this node's zone and weight
 * @param joinConfigurations formats the configuration of nodes that join through this one
 * @param initialTable the table from which every group's log starts, regardless of later changes
 * @param timing Raft timeouts
 * @param raftLimits Raft batch and log limits
 * @param pipeline settings of the consensus agent
 * @param limits request limits
 * @param clientExpiryMs idle time after which a client's deduplication state expires
 * @param queryWorkers number of workers that read points
 * @param migrationLimits chunk sizes and rounds of shard migrations
 * @param migrationGuards the safety rules of migrations; only simulations disable any
 * @param placement replica placement rules
 * @param balance rebalancing and consistency check settings
 * @param slowNodes when a slow node gives up its leaderships, and when it may lead again
 */
public record AssemblySettings(
        NodeIdentity identity,
        List<MemberConfig> members,
        NodeSpec spec,
        JoinRequestHandler.Configurations joinConfigurations,
        ShardTable initialTable,
        RaftTiming timing,
        RaftLimits raftLimits,
        PipelineConfig pipeline,
        NodeLimits limits,
        int clientExpiryMs,
        int queryWorkers,
        MigrationLimits migrationLimits,
        MigrationGuards migrationGuards,
        PlacementPolicy placement,
        BalanceSettings balance,
        SlowNodeDetector.Timing slowNodes) {
    int nodeId() {
        return identity.nodeId();
    }
}
