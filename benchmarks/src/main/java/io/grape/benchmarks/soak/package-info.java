/** A soak test that detects resource leaks in real node processes under sustained mixed load. */
@NullMarked
package io.grape.benchmarks.soak;

import org.jspecify.annotations.NullMarked;
