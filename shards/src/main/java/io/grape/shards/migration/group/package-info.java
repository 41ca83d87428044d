/**
 * Replicated migration state of a source or destination group.
 *
 * <pre>
 *   GroupShards            per shard: ownership, seal, routing hint and last closed migration
 *     +- SourceShard       outgoing shard: changed points and the sealed digest
 *     +- DestinationShard  incoming shard: copy progress and the verification result
 *     +- StagingArea       received rows, hidden from readers; implemented by the node
 * </pre>
 *
 * <p>Only the group's apply thread modifies this state, in log order, so it is identical on all replicas. Other
 * threads read volatile snapshots. This package does not access the network, the clock or stored rows.
 */
@NullMarked
package io.grape.shards.migration.group;

import org.jspecify.annotations.NullMarked;
