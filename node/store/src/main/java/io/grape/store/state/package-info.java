/**
 * What the state machines of the metadata group and the data groups share. Start with {@link StateMachine}.
 *
 * <p>The apply thread is the only writer. Applying an entry is deterministic and does not depend on clocks, randomness
 * or hash iteration order.
 */
@NullMarked
package io.grape.store.state;

import org.jspecify.annotations.NullMarked;
