/**
 * Hours instead of seconds: what nodes allocate, collect and hold while they do the same all the time. One thread conducts and writes,
 * another searches.
 */
@NullMarked
package io.grape.benchmarks.memory;

import org.jspecify.annotations.NullMarked;
