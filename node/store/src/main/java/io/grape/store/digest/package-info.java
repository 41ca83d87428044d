/**
 * Replica consistency checks. Each replica digests its shards at the same log index and compares the result with the
 * leader's.
 *
 * <ol>
 *   <li>{@link io.grape.store.digest.ConsistencyCheckTask} on the leader proposes a {@code DigestMark}.
 *   <li>Each replica pins a read snapshot when it applies the mark.
 *   <li>{@link io.grape.store.digest.GroupDigests} computes a digest per shard on a background thread.
 *   <li>The leader proposes its digests as a {@code DigestResult}.
 *   <li>Each replica compares them with its own and reports any mismatch.
 * </ol>
 *
 * <p>These entries do not change replicated state. The package also provides row counts and sizes per shard.
 */
@NullMarked
package io.grape.store.digest;

import org.jspecify.annotations.NullMarked;
