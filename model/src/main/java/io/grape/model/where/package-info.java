/**
 * Parses SQL-like filter expressions. Start with {@link io.grape.model.where.WhereParser}.
 */
@NullMarked
package io.grape.model.where;

import org.jspecify.annotations.NullMarked;
