/**
 * A node's limits on new data: free disk space, the storage budget and the indexing backlog.
 *
 * <p>These are local observations. They decide whether a leader admits a write, never the outcome of a committed entry.
 */
@NullMarked
package io.grape.store.capacity;

import org.jspecify.annotations.NullMarked;
