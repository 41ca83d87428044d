/**
 * Counts the rows that requests read, and logs slow requests. Query workers and apply threads each fill in a
 * {@link io.grape.engine.trace.RequestTrace}, which reports to the node's {@link io.grape.engine.trace.RequestTracer}.
 */
@NullMarked
package io.grape.engine.trace;

import org.jspecify.annotations.NullMarked;
