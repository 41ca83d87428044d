/**
 * End-to-end benchmark: ingests a real dataset into three replicas and searches at each consistency level.
 * Unreplicated Lucene is the baseline.
 *
 * <p>The calling thread drives the benchmark. Lucene runs in a child process, {@code LuceneRun}.
 */
@NullMarked
package io.grape.benchmarks.system;

import org.jspecify.annotations.NullMarked;
