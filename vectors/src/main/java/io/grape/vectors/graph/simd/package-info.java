/**
 * The inner loops of the graph on the Vector API, and nothing else: who calls them has a loop of its own that gives the same numbers, for
 * processes that have no vectors, or not yet.
 *
 * <p>A sum that a loop carries is the argument of an operation, never its receiver ({@code sum = part.add(sum)}): the compiler would know its class from a
 * profile only, and where that is not ripe every vector becomes an object for good. The same holds for the kernels.
 *
 * <p>Classes here are not touched before {@link io.grape.vectors.kernel.Kernels#usesVectors} has said so: linking them loads the
 * incubator module's classes. Stateless, any thread; addresses are those of {@link io.grape.platform.AddressSpace#ALL}.
 */
@NullMarked
package io.grape.vectors.graph.simd;

import org.jspecify.annotations.NullMarked;
