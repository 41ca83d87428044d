/**
 * Raft configurations (voters and learners), their encoding and their history. Called by the core on the pipeline
 * thread. Does not depend on message handling, logs or roles.
 */
@NullMarked
package io.grape.raft.core.membership;

import org.jspecify.annotations.NullMarked;
