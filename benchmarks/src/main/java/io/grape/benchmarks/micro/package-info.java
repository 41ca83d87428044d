/**
 * JMH benchmarks of the hot paths, one class per component.
 *
 * <p>{@link io.grape.benchmarks.micro.MicroBenchmarks} runs them with the allocation profiler. Bytes per operation
 * are comparable across machines; timings are comparable only on the same machine under the same conditions.
 */
package io.grape.benchmarks.micro;
