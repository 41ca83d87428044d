/**
 * Reader for the {@code .gvec} format, which is specified in
 * {@link io.grape.ingest.gvec.VectorFile}.
 *
 * <p>In a checkout, {@code grape convert} writes these files, and the demo and benchmarks read them. All work runs on the calling
 * thread.
 */
@NullMarked
package io.grape.ingest.gvec;

import org.jspecify.annotations.NullMarked;
