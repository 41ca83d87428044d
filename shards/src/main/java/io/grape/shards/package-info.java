/**
 * Routes points to shards, and shards to Raft groups. Start with {@link io.grape.shards.ShardTable}.
 *
 * <pre>
 *   (collection, point id) --ShardHash--> shard --ShardTable--> group --> leader, members
 *                                                   ^
 *                            ShardRouter: one volatile read of the latest table
 * </pre>
 *
 * <p>Tables are immutable and replaced atomically, so nodes and clients can route on any thread. This module does no
 * I/O and does not depend on the transport or Raft. The metadata group holds the authoritative table, and callers are
 * responsible for fetching it.
 */
@NullMarked
package io.grape.shards;

import org.jspecify.annotations.NullMarked;
