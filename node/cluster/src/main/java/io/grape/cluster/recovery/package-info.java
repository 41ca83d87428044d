/**
 * {@code grape recover}: builds the data directory of a new single-node cluster from whatever can be verified in an old
 * one. Runs on the calling thread, without a node. Start with {@link io.grape.cluster.recovery.ClusterRecovery}, and see
 * docs/design/durability.md.
 */
@NullMarked
package io.grape.cluster.recovery;

import org.jspecify.annotations.NullMarked;
