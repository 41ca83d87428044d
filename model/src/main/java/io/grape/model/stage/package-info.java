/**
 * The protocol between the query coordinator in the client and the groups: single-stage reads, their results, and
 * the order on which both sides agree. Start with {@link io.grape.model.stage.Stage}. All types are thread-safe.
 */
@NullMarked
package io.grape.model.stage;

import org.jspecify.annotations.NullMarked;
