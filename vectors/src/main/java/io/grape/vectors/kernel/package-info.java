/**
 * The inner loops of searching and indexing, and the only code that uses the Vector API. Start reading at
 * {@link Kernels}, which any thread may call.
 *
 * <p>Each kernel has two implementations with bit-identical results. Calls go to the one in {@code ArrayKernels} until
 * {@code KernelProbe}, on its own thread, finds that C2 has compiled the one in {@code SimdKernels}.
 */
@NullMarked
package io.grape.vectors.kernel;

import org.jspecify.annotations.NullMarked;
