/** Measures how evenly client load is spread across nodes, using each node's metrics and CPU time. */
@NullMarked
package io.grape.benchmarks.balance;

import org.jspecify.annotations.NullMarked;
