/** Compares three replicas of Grape and of Qdrant over REST. The calling thread drives the benchmark, and each writer has a thread. */
@NullMarked
package io.grape.benchmarks.replicas;

import org.jspecify.annotations.NullMarked;
