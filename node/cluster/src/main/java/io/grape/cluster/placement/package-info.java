/**
 * Replica placement. The metadata group chooses the target nodes of each data group, and the group's leader changes
 * its membership to match.
 *
 * <pre>
 *  metadata leader     PlacementController   proposes ASSIGN, CREATE_GROUP, RETIRE_GROUP and so on
 *       |  metadata log, applied on every node (ClusterReplicas)
 *       v
 *  data group leader   ReplicaReconciler     adds a learner, awaits catch-up, swaps voters by joint consensus
 *       |  REPORT, sent to the metadata leader
 *       v
 *  metadata log        records the current members and updates the shard table
 * </pre>
 *
 * <p>All progress is stored in the Raft logs, so a new leader resumes where the previous one stopped. Everything in
 * this package runs on the pipeline thread.
 */
@NullMarked
package io.grape.cluster.placement;

import org.jspecify.annotations.NullMarked;
