/** The {@code grape bench} command. */
@NullMarked
package io.grape.benchmarks.cli;

import org.jspecify.annotations.NullMarked;
