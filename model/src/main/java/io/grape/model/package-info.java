/**
 * Grape's data model. Start with {@link io.grape.model.Point}; the subpackages hold filters, schemas, updates, queries
 * and their JSON syntax.
 *
 * <p>The constructors of points, filters, updates and schemas only copy and normalize. A value that breaks one of the
 * {@linkplain io.grape.model.rules rules} causes a {@link io.grape.model.ModelException} when it is sent.
 * Collections are copied. Arrays and JSON trees can be large and are not copied, so they must not be modified after
 * they are handed over. Under that rule, all types are thread-safe.
 */
@NullMarked
package io.grape.model;

import org.jspecify.annotations.NullMarked;
