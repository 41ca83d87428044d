/**
 * Compares Grape with Qdrant, PostgreSQL (pgvector) and Redis (vector sets). Each store is started, loaded, and then
 * searched. The streaming benchmark uses these stores and OpenSearch through {@code StreamingStore}.
 *
 * <p>The calling thread drives the benchmark. Worker threads make blocking calls, as most applications do.
 */
@NullMarked
package io.grape.benchmarks.stores;

import org.jspecify.annotations.NullMarked;
