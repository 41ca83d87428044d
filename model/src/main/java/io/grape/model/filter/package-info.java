/** Conditions on points. Start with {@link io.grape.model.filter.Filter#field}. */
@NullMarked
package io.grape.model.filter;

import org.jspecify.annotations.NullMarked;
