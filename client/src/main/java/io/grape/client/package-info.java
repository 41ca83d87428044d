/**
 * The Java client for Grape. Start with {@link io.grape.client.GrapeClient}.
 *
 * <h2>Concepts</h2>
 *
 * <p>A <em>collection</em> contains <em>points</em>, each with an id, a vector and an optional payload. Points are
 * hashed to <em>shards</em>, and the <em>shard table</em> assigns each shard to a Raft group, called a <em>data
 * group</em>. The <em>metadata group</em> (group 0) stores the collection catalog and the shard table.
 *
 * <p>The client routes each request to the groups involved and merges their responses. Writes are atomic within a
 * group, and retries are deduplicated. Each read chooses its {@link io.grape.client.Consistency}.
 *
 * <h2>Entry points</h2>
 *
 * <ul>
 *   <li>{@link io.grape.client.GrapeClient}: collections, upsert, delete, get and search
 *   <li>{@link io.grape.client.CollectionClient}: count, scroll, batch search and access by UUID
 *   <li>{@link io.grape.client.BatchIngestor}: bulk loading
 *   <li>{@link io.grape.client.CallbackClient}: non-blocking calls with minimal allocation
 *   <li>{@link io.grape.client.ChangeFeed}: change data capture
 *   <li>{@link io.grape.client.ClusterAdmin} and {@link io.grape.client.ShardAdmin}: administration
 * </ul>
 *
 * <h2>Threading</h2>
 *
 * <p>A client is thread-safe. Its single polling thread sends requests, receives replies, completes futures and
 * invokes callbacks. Callbacks, and dependent stages that have no executor, run on that thread and must not block.
 */
@NullMarked
package io.grape.client;

import org.jspecify.annotations.NullMarked;
