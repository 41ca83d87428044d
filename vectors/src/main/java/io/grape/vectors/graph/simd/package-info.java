/**
 * Vector API kernels for the graph index. Callers that must work without SIMD have scalar fallbacks that give
 * identical results.
 *
 * <p>A loop-carried accumulator must be the argument of an operation, never its receiver: write {@code sum =
 * part.add(sum)}. C2 can infer the class of such a receiver only from the type profile, and with an immature profile
 * it permanently boxes every vector. This rule also applies to the distance kernels.
 *
 * <p>Use these classes only if {@link io.grape.vectors.kernel.Kernels#isSimdEnabled} returns true, because linking them
 * loads the incubator module. They are stateless and thread-safe. Addresses refer to
 * {@link io.grape.platform.AddressSpace#ALL}.
 */
@NullMarked
package io.grape.vectors.graph.simd;

import org.jspecify.annotations.NullMarked;
