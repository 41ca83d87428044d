package io.grape.shards.load;

/** The load metrics tracked for each shard. */
public enum LoadMetric {
    /** Reads per second. */
    READS(0),
    /** Writes per second. */
    WRITES(1),
    /** Bytes written per second. */
    BYTES(2),
    /** Nanoseconds of CPU time per second. */
    CPU_NS(3);

    /** Number of metrics. */
    static final int COUNT = 4;

    private final int index;

    LoadMetric(int index) {
        this.index = index;
    }

    /** Returns this metric's index in the tracker's arrays. */
    int index() {
        return index;
    }
}
