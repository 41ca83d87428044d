/** How evenly the work of clients falls on running nodes, by the counters of each and by its processor time. */
@NullMarked
package io.grape.benchmarks.balance;

import org.jspecify.annotations.NullMarked;
