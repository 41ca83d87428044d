package io.grape.node.config;

/**
 * The threading mode and thread counts of a node. They may differ between nodes and between starts.
 *
 * @param mode which threads run ingress and the pipelines
 * @param pipelines number of dedicated pipeline threads, or 0 to derive it from the available processors
 * @param queryWorkers number of threads that read points, or 0 to derive it from the available processors
 */
public record ThreadSettings(ThreadingMode mode, int pipelines, int queryWorkers) {
    private static final int MAX_PIPELINES = 16;
    private static final int MAX_QUERY_WORKERS = 256;
    private static final int MAX_AUTOMATIC_QUERY_WORKERS = 32;

    /** A busy pipeline and its apply thread use two processors. As many remain for searches and indexing. */
    private static final int PROCESSORS_PER_PIPELINE = 4;

    /** Each pipeline needs a group, and every search visits every group. */
    private static final int MAX_AUTOMATIC_PIPELINES = 4;

    /** Validates the settings. */
    public ThreadSettings {
        requireCount("threads.query-workers", queryWorkers, MAX_QUERY_WORKERS);
        requireCount("threads.pipelines", pipelines, MAX_PIPELINES);
        if (pipelines > 0 && mode == ThreadingMode.SHARED) {
            throw NodeConfig.invalid("threads.pipelines: " + pipelines
                    + " has no effect because threading is shared; remove the key or change that setting");
        }
    }

    private static void requireCount(String key, int count, int max) {
        if (count < 0 || count > max) {
            throw NodeConfig.invalid(key + " must be between 0 and " + max + ", but is " + count);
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

    /** Returns the number of query workers on a machine. By default, one processor is left for ingress. */
    public int queryWorkersFor(int processors) {
        return queryWorkers > 0 ? queryWorkers : Math.clamp(processors - 1L, 1, MAX_AUTOMATIC_QUERY_WORKERS);
    }
}
