/**
 * The leader's per-peer replication state: match and next index, in-flight window and round-trip time. Called by the
 * core on the pipeline thread. Does not depend on messages, logs or roles.
 */
@NullMarked
package io.grape.raft.core.progress;

import org.jspecify.annotations.NullMarked;
