/**
 * Starts or finds Qdrant, and sends requests to any server with its API. Start with {@link
 * io.grape.benchmarks.qdrant.ApiServer}. The calling thread controls the servers, and each connection has a thread of its own.
 */
@NullMarked
package io.grape.benchmarks.qdrant;

import org.jspecify.annotations.NullMarked;
