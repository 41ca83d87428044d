/**
 * The state machine of a data group, and the handlers of its writes. Start with {@link DataStateMachine}.
 *
 * <p>A handler validates on the ingress thread and applies on the apply thread.
 */
@NullMarked
package io.grape.store.apply;

import org.jspecify.annotations.NullMarked;
