/**
 * SIMD and scalar kernels that compute distances between one query and many rows. {@link Kernels} selects the
 * implementation.
 *
 * <p>Kernels are stateless and thread-safe, and operate on raw memory. Rows and queries are zero-padded to
 * {@link io.grape.vectors.kernel.DistanceKernel#ROW_ALIGNMENT_BYTES}, which avoids a slow masked tail loop.
 */
@NullMarked
package io.grape.vectors.kernel;

import org.jspecify.annotations.NullMarked;
