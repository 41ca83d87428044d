/**
 * Starts, stops, kills and restarts local node processes. Start at {@link io.grape.cli.demo.cluster.LocalCluster}.
 *
 * <p>Used from a single thread by the demo, the system tests and the chaos tests. This package handles only processes
 * and configuration files; it sends no client requests.
 */
@NullMarked
package io.grape.cli.demo.cluster;

import org.jspecify.annotations.NullMarked;
