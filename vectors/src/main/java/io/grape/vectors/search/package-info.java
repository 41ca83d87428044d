/**
 * The interfaces through which a store is read: {@link StoreView}, search options, filters and results.
 *
 * <p>They are not thread-safe. This package
 * does not depend on the store.
 */
@NullMarked
package io.grape.vectors.search;

import org.jspecify.annotations.NullMarked;
