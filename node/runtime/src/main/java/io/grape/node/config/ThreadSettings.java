package io.grape.node.config;

import io.grape.common.config.Setting;

/** The threading mode and thread counts of a node. They may differ between nodes and between starts. */
public record ThreadSettings(
        @Setting(
                key = "threading",
                defaultValue = "auto",
                description = "Whether ingress and the pipelines share one thread; auto is dedicated from four "
                        + "processors")
        ThreadingMode mode,

        @Setting(
                key = "threads.pipelines",
                defaultValue = "0",
                min = 0,
                max = 16,
                description = "Dedicated pipeline threads; 0 uses one per four available processors, from 1 to 4. "
                        + "Each has a journal of at least two segments, which remains if the number is lowered")
        int pipelines,

        @Setting(
                key = "threads.query-workers",
                defaultValue = "0",
                min = 0,
                max = 256,
                description = "Threads that read points; 0 uses one per available processor, up to 64")
        int queryWorkers) {
    private static final int MAX_AUTOMATIC_QUERY_WORKERS = 64;

    /** A busy pipeline and its apply thread use two processors. As many remain for searches and indexing. */
    private static final int PROCESSORS_PER_PIPELINE = 4;

    /** Each pipeline needs a group, and every search visits every group. */
    private static final int MAX_AUTOMATIC_PIPELINES = 4;

    /** Validates the settings. */
    public ThreadSettings {
        if (pipelines > 0 && mode == ThreadingMode.SHARED) {
            throw NodeConfig.invalid("threads.pipelines: " + pipelines
                    + " has no effect because threading is shared; remove the key or change that setting");
        }
    }

    /** Returns the defaults of an embedded node: the mode in the system property {@code grape.threading}, or shared. */
    public static ThreadSettings embedded() {
        return new ThreadSettings(ThreadingMode.of(System.getProperty("grape.threading", "shared")), 0, 0);
    }

    /** Returns the number of dedicated pipeline threads on a machine, which is 0 in shared mode. */
    public int pipelinesFor(int processors) {
        if (mode == ThreadingMode.SHARED || pipelines > 0) {
            return pipelines;
        }
        return Math.clamp(
                processors / PROCESSORS_PER_PIPELINE, mode == ThreadingMode.DEDICATED ? 1 : 0, MAX_AUTOMATIC_PIPELINES);
    }

    /** Returns the number of query workers on a machine. None is reserved for Raft, whose threads run briefly and so are scheduled first. */
    public int queryWorkersFor(int processors) {
        return queryWorkers > 0 ? queryWorkers : Math.min(processors, MAX_AUTOMATIC_QUERY_WORKERS);
    }
}
