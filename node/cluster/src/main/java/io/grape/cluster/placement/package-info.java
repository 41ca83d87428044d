/**
 * Where the replicas of the data groups stand: how group 0 decides it, and how the groups' leaders bring it about.
 *
 * <pre>
 *  leader of group 0    PlacementDuty    looks at nodes, drains and groups; proposes WANT, CREATE_GROUP, RETIRE_GROUP ...
 *       |  group 0's log, applied on every node (ClusterReplicas)
 *       v
 *  leader of group g    ReplicaKeeper    the one actor of the group: learner, caught up, joint change, leave
 *       |  REPORT, sent to the leader of group 0
 *       v
 *  group 0's log        who the members are by now; the shard table follows
 * </pre>
 *
 * <p>Nobody keeps anything but what is in the logs, so whoever leads next goes on. All of it runs on the pipeline's thread.
 */
@NullMarked
package io.grape.cluster.placement;

import org.jspecify.annotations.NullMarked;
