/**
 * The Raft groups hosted on this node and the shards that each one owns.
 *
 * <p>Shard ownership is replicated state: only the apply thread changes it, and only from the group's own log.
 */
@NullMarked
package io.grape.store.group;

import org.jspecify.annotations.NullMarked;
