/**
 * Measures the effect of snapshot installation on write latency in a three-node cluster, when a follower rejoins
 * after log compaction.
 */
@NullMarked
package io.grape.benchmarks.snapshotinstall;

import org.jspecify.annotations.NullMarked;
