/** The command-line interface of the simulator. */
@NullMarked
package io.grape.simulation.cli;

import org.jspecify.annotations.NullMarked;
