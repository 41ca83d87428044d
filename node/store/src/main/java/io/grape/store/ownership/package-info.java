/**
 * The shards that a data group owns, exports or imports. Start with {@link OwnedShards}.
 *
 * <p>Ownership is replicated state: only the apply thread changes it, and only from the group's own log.
 */
@NullMarked
package io.grape.store.ownership;

import org.jspecify.annotations.NullMarked;
