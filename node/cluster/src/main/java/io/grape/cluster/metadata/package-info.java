/**
 * The state of the metadata group, and the tasks that propagate it to the data groups and to Raft membership.
 *
 * <pre>
 *  metadata group (0)   catalog, shard table                  (ClusterState)   the source of truth
 *     |  applied on every node
 *     v
 *  CatalogPropagator: each data group's leader proposes the catalog to its own log
 *     v
 *  data groups (1..G)   points, client sessions, owned shards (OwnedShards)    depend only on their own log
 * </pre>
 *
 * <p>A data group never reads the metadata group while applying an entry. Nodes apply the metadata log at different
 * times, so doing so would make replicas diverge.
 */
@NullMarked
package io.grape.cluster.metadata;

import org.jspecify.annotations.NullMarked;
