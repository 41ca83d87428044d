/**
 * Decides how the columns of a table become points. Start at {@link io.grape.mapping.SchemaInference}.
 *
 * <p>A row is a map from column names to values: null, booleans, numbers, strings, lists, maps with string keys, and
 * {@code float[]} or {@code double[]} for lists of numbers. The package needs only Java 17 and no library at run time,
 * so that connectors can share it. All types are thread-safe.
 */
@NullMarked
package io.grape.mapping;

import org.jspecify.annotations.NullMarked;
