/**
 * Counts the rows that requests read, and logs slow requests. Query workers and apply threads each fill in a
 * {@link io.grape.store.trace.RequestTrace}, which reports to the node's {@link io.grape.store.trace.RequestTracer}.
 */
@NullMarked
package io.grape.store.trace;

import org.jspecify.annotations.NullMarked;
