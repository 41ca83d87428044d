/**
 * Cluster management: the metadata group, membership, replica placement, shard migration and rebalancing.
 *
 * <p>Control loops on the pipeline thread compare the desired state with the actual state and propose commands
 * through {@link io.grape.cluster.Proposer}. The apply thread applies them. Progress is stored in the Raft logs, so a
 * new leader resumes where the previous one stopped.
 *
 * <p>Start with {@link io.grape.cluster.metadata.ClusterState}, then
 * {@link io.grape.cluster.placement.PlacementController} and {@link io.grape.cluster.migration.MigrationDriver}.
 */
@NullMarked
package io.grape.cluster;

import org.jspecify.annotations.NullMarked;
