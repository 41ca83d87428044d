/**
 * Counts the rows that requests read, and logs slow requests. Query workers and apply threads each fill in a
 * {@link io.grape.query.trace.RequestTrace}, which reports to the node's {@link io.grape.query.trace.RequestTracer}.
 */
@NullMarked
package io.grape.query.trace;

import org.jspecify.annotations.NullMarked;
