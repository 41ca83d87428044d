/**
 * The definitions of the collections, and the rules for changing them. Start with {@link Catalog}.
 *
 * <p>Catalogs are immutable, so any thread may read them.
 */
@NullMarked
package io.grape.store.catalog;

import org.jspecify.annotations.NullMarked;
