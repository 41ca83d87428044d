/**
 * Placement primitives: topology, quotas, the initial shard table and leader balancing.
 *
 * <p>The same code assigns shards to groups (one owner each) and groups to nodes (several replicas each), so the item
 * being placed is called a <em>unit</em>. The API consists of pure functions and immutable values, and is not used on
 * the request path. Start with {@link io.grape.shards.table.Placement}.
 */
@NullMarked
package io.grape.shards.table;

import org.jspecify.annotations.NullMarked;
