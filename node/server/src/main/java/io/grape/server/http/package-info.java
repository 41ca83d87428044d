/**
 * The node's read-only HTTP interface: Prometheus metrics, health probes and status pages.
 *
 * <p>Handlers run on the HTTP server's threads, outside the write and search paths, and read counters and snapshots
 * published by other threads. The server listens on loopback by default.
 */
@NullMarked
package io.grape.server.http;

import org.jspecify.annotations.NullMarked;
