/**
 * Fault scripts: lists of timed faults that can be generated from a seed, printed, parsed and minimized. Scripts are
 * plain data; this package does not depend on the simulated nodes.
 */
@NullMarked
package io.grape.simulation.fault;

import org.jspecify.annotations.NullMarked;
