/** {@code grape convert}, which writes the data sets of the demo and the benchmarks. It runs on the calling thread. */
@NullMarked
package io.grape.benchmarks.convert;

import org.jspecify.annotations.NullMarked;
