/**
 * The whole system: points of a real set through three replicas, searches at each consistency, the same operations over Lucene in one
 * process without replication.
 *
 * <p>One thread conducts; Lucene runs in a process of its own, {@code LuceneMain}.
 */
@NullMarked
package io.grape.benchmarks.system;

import org.jspecify.annotations.NullMarked;
