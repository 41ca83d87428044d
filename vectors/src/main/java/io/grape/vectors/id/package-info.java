/**
 * The off-heap map from point id to row, built on Chronicle Map. Start with {@link IdMap}.
 *
 * <p>The map is derived state and is rebuilt from the segments whenever a store is opened. The store's writer
 * thread updates it, and any reader that holds a pin may look up ids.
 */
@NullMarked
package io.grape.vectors.id;

import org.jspecify.annotations.NullMarked;
