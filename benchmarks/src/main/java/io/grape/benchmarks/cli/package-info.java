/** The {@code grape bench} and {@code grape chaos} commands. */
@NullMarked
package io.grape.benchmarks.cli;

import org.jspecify.annotations.NullMarked;
