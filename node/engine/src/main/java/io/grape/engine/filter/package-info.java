/**
 * Evaluates filters on single rows. {@link io.grape.engine.filter.CompiledFilter} defines what a filter means; indexes
 * only compute the same answer faster. The apply thread uses this package, so it is deterministic.
 */
@NullMarked
package io.grape.engine.filter;

import org.jspecify.annotations.NullMarked;
