/**
 * Stores and searches points (id, version, vectors and payload) in memory-mapped files.
 *
 * <p>Start with {@link io.grape.vectors.PointStore}. The node's apply thread is the only writer. Any number of
 * threads read through a {@link io.grape.vectors.search.StoreView} without blocking
 * it. This module is independent of networking and Raft.
 */
@NullMarked
package io.grape.vectors;

import org.jspecify.annotations.NullMarked;
