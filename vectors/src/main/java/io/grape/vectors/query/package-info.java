/**
 * Search options: candidate list size, deadline and filters.
 *
 * <p>The caller populates these reusable objects and a searcher reads them. They are not thread-safe. This package
 * does not depend on the store.
 */
@NullMarked
package io.grape.vectors.query;

import org.jspecify.annotations.NullMarked;
