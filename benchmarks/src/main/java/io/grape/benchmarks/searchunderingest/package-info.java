/** What points that arrive cost those who search meanwhile, in one process and without replication. */
@NullMarked
package io.grape.benchmarks.searchunderingest;

import org.jspecify.annotations.NullMarked;
