/**
 * The words every part of the vector module shares: metric, shape, input checks, refusals.
 *
 * <p>Values that any thread may use, and {@code VectorCheck}, of which each thread has its own. Nothing here knows files, memory or search.
 */
@NullMarked
package io.grape.vectors.model;

import org.jspecify.annotations.NullMarked;
