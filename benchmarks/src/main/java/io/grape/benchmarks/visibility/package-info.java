/**
 * Measures how soon streamed points can be found. A {@code Trial} offers points to a {@code StreamTarget} at one rate, while it searches
 * from two more threads.
 */
@NullMarked
package io.grape.benchmarks.visibility;

import org.jspecify.annotations.NullMarked;
