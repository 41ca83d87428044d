/**
 * State machines for migrating a shard between Raft groups while it serves traffic.
 *
 * <pre>
 *   metadata group  started ................... ready -> committed | aborted  (MigrationRecord)
 *   source          owner -> exporting -> sealed ...... -> dropped | owner    (ShardOwnershipState)
 *   destination     staging, up to the sealed index ..... -> owner | cleaned  (ShardOwnershipState)
 * </pre>
 *
 * <p>The metadata group alone decides the outcome. Each transition is a command in the log of the group concerned, so
 * it is durable before it is acknowledged, and any coordinator can resume from the state of the three groups. This
 * package does not access the network, the clock or stored rows.
 *
 * <p>{@link io.grape.shards.migration.MigrationGuards} defines the safety conditions.
 */
@NullMarked
package io.grape.shards.migration;

import org.jspecify.annotations.NullMarked;
