/**
 * Tracks shard migrations and replica moves by decoding log entries into numbered steps, so that faults can be
 * triggered at a given step. Does not depend on the simulated nodes.
 */
@NullMarked
package io.grape.simulation.move;

import org.jspecify.annotations.NullMarked;
