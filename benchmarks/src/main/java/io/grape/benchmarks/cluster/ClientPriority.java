package io.grape.benchmarks.cluster;

import io.grape.benchmarks.report.Report;
import io.grape.cli.demo.cluster.ProcessorDeal;
import io.grape.vectors.priority.Processors;
import io.grape.vectors.priority.ThreadPriority;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Gives a client that measures the priority of those threads of nodes that it waits for. With less it would queue behind their compilers and
 * builders, which a client on another machine does not, and that would count as the store's latency.
 */
public final class ClientPriority {
    private static final int NICE = -10;
    private static final String POLLING_THREAD = "grape-client";

    /** Nodes inherit it, and it takes the place of what their configuration says. */
    private static final String CHOSEN_PROCESSORS = "GRAPE_THREADS_PROCESSORS";

    private ClientPriority() {}

    /**
     * Raises the polling threads of the clients that are open now, and the JVM's that they wait for, and binds the former as the nodes' pipelines are; says in a
     * report what the system allowed.
     *
     * @param nodes that the cluster was formed with
     */
    public static void ofPollers(Report report, int nodes) throws IOException {
        boolean isFirst = ThreadPriority.setOf(POLLING_THREAD, NICE) > 0;
        ThreadPriority.setOfJvm(NICE);
        report.fact("nice value of the client that measures", isFirst ? Integer.toString(NICE) : "unchanged");
        report.fact("threads that are bound to a processor", bindPollers(nodes));
    }

    /** Returns which threads are bound then, those of the nodes too. */
    private static String bindPollers(int nodes) throws IOException {
        String chosen = System.getenv(CHOSEN_PROCESSORS);
        if (chosen != null) {
            return "of each node " + chosen + ", as " + CHOSEN_PROCESSORS + " says";
        }
        OptionalInt processor = ProcessorDeal.among(nodes).ofClient();
        boolean isBound = processor.isPresent() && Processors.bindAll(POLLING_THREAD, processor.getAsInt()) > 0;
        return isBound ? "the pipelines of the nodes and the client's polling thread, in turn" : "none";
    }

    /** Raises the calling thread while it sends, and for no longer: threads and processes that it starts inherit the value. */
    public static <T> T whileSending(Supplier<T> sending) {
        ThreadPriority.add(NICE);
        try {
            return sending.get();
        } finally {
            ThreadPriority.reset();
        }
    }
}
