/**
 * Basic types shared across the vector module: metrics, vector parameters, input validation and errors.
 *
 * <p>The value types are thread-safe, but each thread needs its own {@code VectorValidator}. This package does not
 * depend on storage or search.
 */
@NullMarked
package io.grape.vectors.model;

import org.jspecify.annotations.NullMarked;
