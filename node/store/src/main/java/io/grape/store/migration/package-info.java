/**
 * Data transfer for shard migration. Rows are read from the source's stores, packed into chunks, staged, and
 * published to the destination's stores.
 *
 * <p>{@link io.grape.store.migration.staged.ShardRows} and {@link io.grape.store.migration.staged.StagedShards} run on the apply
 * thread, and {@link io.grape.store.migration.CopyRoundSender} on the proposing thread. The migration protocol is in
 * {@code io.grape.shards.migration}.
 */
@NullMarked
package io.grape.store.migration;

import org.jspecify.annotations.NullMarked;
