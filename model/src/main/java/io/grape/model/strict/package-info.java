/**
 * Checks requests against a collection's strict mode, on any thread of a client or node. Start with
 * {@link io.grape.model.strict.StrictRules}.
 */
@NullMarked
package io.grape.model.strict;

import org.jspecify.annotations.NullMarked;
