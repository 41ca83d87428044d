/**
 * The rows of a shard on their way from one group to another: read from a store, packed into chunks, staged, and made part of
 * another store.
 *
 * <p>{@link io.grape.store.migration.ShardRows} and {@link io.grape.store.migration.StagedShards} belong to the apply agent of their group, {@link
 * io.grape.store.migration.RoundSender} to the thread that proposes. Which command may be applied when is not decided here but in
 * {@code io.grape.shards.migration}.
 */
@NullMarked
package io.grape.store.migration;

import org.jspecify.annotations.NullMarked;
