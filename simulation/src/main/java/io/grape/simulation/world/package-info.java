/**
 * The deterministic environment of simulated nodes: virtual clocks, network and disks.
 *
 * <p>Messages and files are treated as opaque bytes. All classes are single-threaded.
 */
@NullMarked
package io.grape.simulation.world;

import org.jspecify.annotations.NullMarked;
