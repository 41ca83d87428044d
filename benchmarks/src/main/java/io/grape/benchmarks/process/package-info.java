/** General-purpose utilities for running child JVMs and external commands. Instances are not thread-safe. */
@NullMarked
package io.grape.benchmarks.process;

import org.jspecify.annotations.NullMarked;
