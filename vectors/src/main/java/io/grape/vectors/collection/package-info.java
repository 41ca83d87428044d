/**
 * Combines a point store with its graph index, and keeps the index up to date in the background.
 *
 * <p>Start with {@link VectorCollection}, which a node or an embedding application holds for each collection. One
 * {@link IndexBuilder} thread indexes all collections. This package does not depend on networking, the Raft log or
 * replication.
 */
@NullMarked
package io.grape.vectors.collection;

import org.jspecify.annotations.NullMarked;
