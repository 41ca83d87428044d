/**
 * The replicated state machine: collections, their points and write deduplication.
 *
 * <p>The apply thread is the only writer. Queries read catalog snapshots and stores from other threads. Applying an
 * entry is deterministic and does not depend on clocks, randomness or hash iteration order. Consensus and transport
 * are handled elsewhere.
 */
@NullMarked
package io.grape.store.state;

import org.jspecify.annotations.NullMarked;
