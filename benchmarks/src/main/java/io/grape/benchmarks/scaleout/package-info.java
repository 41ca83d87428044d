/**
 * A cluster that grows and shrinks while it is used: how long its users wait meanwhile, how fast data moves, and whether all of it is there.
 *
 * <p>One thread conducts; what goes on beside it has threads and clients of its own.
 */
@NullMarked
package io.grape.benchmarks.scaleout;

import org.jspecify.annotations.NullMarked;
