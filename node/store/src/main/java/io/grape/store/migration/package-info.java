/**
 * Data transfer for shard migration. The protocol is in {@code io.grape.shards.migration}.
 *
 * <p>On the proposing thread, {@link CopyRoundSender} packs the source's rows into chunks, {@link ExportDigest} digests
 * them, and {@link PurgeScan} finds those to delete afterwards. On the apply thread, {@link ShardImport} writes the chunks
 * to the destination's collections.
 */
@NullMarked
package io.grape.store.migration;

import org.jspecify.annotations.NullMarked;
