/** Measures what a point costs on one node, and requests whose vectors and payloads are not in memory. */
@NullMarked
package io.grape.benchmarks.capacity;

import org.jspecify.annotations.NullMarked;
