/**
 * Quorum arithmetic and vote counting for simple and joint configurations. Called by the core on the pipeline thread.
 * Does not depend on messages, logs or roles.
 */
@NullMarked
package io.grape.raft.core.quorum;

import org.jspecify.annotations.NullMarked;
