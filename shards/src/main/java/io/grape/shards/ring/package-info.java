/**
 * A consistent hash ring that ranks nodes by preference for each shard or group.
 *
 * <p>The ring is immutable and is used for planning, not for routing requests. It considers only node ids and
 * weights; {@code io.grape.shards.table} enforces quotas.
 */
@NullMarked
package io.grape.shards.ring;

import org.jspecify.annotations.NullMarked;
