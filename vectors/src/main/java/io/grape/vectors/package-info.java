/**
 * Stores and searches points (id, version, vector and payload) in memory-mapped files.
 *
 * <p>Start with {@link io.grape.vectors.PointStore}. The node's apply thread is the only writer. Any number of
 * threads read through {@link io.grape.vectors.Searcher} and {@link io.grape.vectors.PointReader} without blocking
 * it. This module is independent of networking and Raft.
 */
@NullMarked
package io.grape.vectors;

import org.jspecify.annotations.NullMarked;
