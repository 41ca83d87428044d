/**
 * Pending linearizable reads of the ReadIndex protocol. Called by the core on the pipeline thread. Does not depend on
 * messages, logs or roles.
 */
@NullMarked
package io.grape.raft.core.read;

import org.jspecify.annotations.NullMarked;
