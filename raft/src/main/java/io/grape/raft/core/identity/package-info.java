/**
 * Data structures that record the storage id and incarnation of each node. The core enforces the identity rules, and
 * the log persists the records.
 *
 * <p>Called on the pipeline thread. Does not depend on messages, logs or roles.
 */
@NullMarked
package io.grape.raft.core.identity;

import org.jspecify.annotations.NullMarked;
