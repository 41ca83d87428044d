/**
 * The Java client for Grape. Start with {@link io.grape.client.GrapeClient}.
 *
 * <h2>Concepts</h2>
 *
 * <p>A <em>collection</em> contains <em>points</em>, each with an id, a vector and an optional payload. Points are
 * hashed to <em>shards</em>, and the <em>shard table</em> assigns each shard to a Raft group, called a <em>data
 * group</em>. The <em>metadata group</em> (group 0) stores the collection catalog and the shard table.
 *
 * <p>The client routes each request to the groups involved and merges their responses. Each part of a write is
 * atomic, and retries are deduplicated. Each read chooses its {@link io.grape.client.collection.Consistency}.
 *
 * <h2>Entry points</h2>
 *
 * <ul>
 *   <li>{@link io.grape.client.GrapeClient}: the connection, collections and aliases
 *   <li>{@link io.grape.client.CollectionClient}: all reads and writes of a collection
 *   <li>{@link io.grape.client.BatchIngestor}: streams of upserts and deletes
 *   <li>{@link io.grape.client.BulkClient}: bulk ingestion
 *   <li>{@link io.grape.client.CallbackClient}: non-blocking calls with minimal allocation
 *   <li>{@link io.grape.client.ChangeFeed}: change data capture
 *   <li>{@link io.grape.client.ClusterAdmin} and {@link io.grape.client.ShardAdmin}: administration
 * </ul>
 *
 * <p>Their arguments and results are in the subpackages, except {@code internal}, which is not API.
 *
 * <h2>Threading</h2>
 *
 * <p>A client is thread-safe. Its single polling thread sends requests, receives replies, completes futures and
 * invokes callbacks. Callbacks, and dependent stages that have no executor, run on that thread and must not block.
 */
@NullMarked
package io.grape.client;

import org.jspecify.annotations.NullMarked;
