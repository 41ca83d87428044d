/**
 * Grape's data model. Start with {@link io.grape.model.Point}; the subpackages hold filters, schemas, updates, queries
 * and their JSON syntax.
 *
 * <p>All types are values that validate themselves on construction and throw {@link io.grape.model.ModelException}.
 * Only committed updates are {@linkplain io.grape.model.Validation exempt}.
 * Collections are copied. Arrays and JSON trees can be large and are not copied, so they must not be modified after
 * they are handed over. Under that rule, all types are thread-safe.
 */
@NullMarked
package io.grape.model;

import org.jspecify.annotations.NullMarked;
