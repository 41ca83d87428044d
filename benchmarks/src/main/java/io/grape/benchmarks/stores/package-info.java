/**
 * Compares Grape with PostgreSQL (pgvector) and Redis (vector sets). Each store is started locally, loaded, and then
 * searched with and without concurrent writes.
 *
 * <p>The calling thread drives the benchmark. Worker threads make blocking calls, as most applications do.
 */
@NullMarked
package io.grape.benchmarks.stores;

import org.jspecify.annotations.NullMarked;
