package io.grape.cluster.monitor;

/** Client request latency over an interval, used to throttle shard migration. Called by a single thread. */
public interface RequestLatency {
    /** Samples the requests completed since the interval started. */
    void sample();

    /** Starts a new interval at the latest sample. */
    void startInterval();

    /** Returns the 99th percentile latency of the sample, or 0 if it is empty. */
    long p99Ns();

    /** Returns the number of requests in the sample. */
    long requests();
}
