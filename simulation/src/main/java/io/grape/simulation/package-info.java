/**
 * Deterministic simulation of a whole cluster on a virtual network, virtual disks and a virtual clock.
 *
 * <p>Everything runs on the calling thread and never uses the host's clock, files or network, so a seed always
 * reproduces the same history. Start reading at {@link io.grape.simulation.Simulation}.
 */
@NullMarked
package io.grape.simulation;

import org.jspecify.annotations.NullMarked;
