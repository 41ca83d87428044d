package io.grape.cli;

import io.grape.node.GrapeNode;
import io.grape.node.config.NodeConfig;
import io.grape.raft.core.Formation;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** A node as the work of this process. */
final class ServedNode {
    private static final long FIRST_ANSWERS_NS = TimeUnit.SECONDS.toNanos(1);

    private ServedNode() {}

    /**
     * Runs a node until SIGTERM, SIGINT or a failure.
     *
     * @param out is told where the node is
     */
    static int run(NodeConfig config, Formation formation, PrintWriter out) throws InterruptedException {
        try (GrapeNode node = GrapeNode.launch(config, formation)) {
            // SIGTERM and SIGINT run this hook; the process ends when it has returned, that is, when the node is
            // closed.
            Runtime.getRuntime().addShutdownHook(new Thread(node::close, "stop-node"));
            print(node, out);
            collectWhileNobodyWaits();
            node.awaitShutdown();
        }
        return ExitCode.OK;
    }

    /**
     * What a start leaves on the heap lives for good, and the first two collections would copy all of it, by when the node leads groups. One
     * collection moves it out of their way now: behind the first answers of a node that is alone, and before one of several is counted on.
     */
    private static void collectWhileNobodyWaits() {
        LockSupport.parkNanos(FIRST_ANSWERS_NS);
        System.gc();
    }

    private static void print(GrapeNode node, PrintWriter out) {
        NodeConfig config = node.config();
        String http = node.httpUrl();
        String members = config.members().stream()
                .map(member -> member.nodeId() + "=" + member.endpoint())
                .collect(Collectors.joining(", "));
        out.println("node      " + config.nodeId() + " (process "
                + ProcessHandle.current().pid() + ")");
        out.println("listens   " + config.endpoint() + " (UDP)");
        out.println("http      " + (http == null ? "none" : http));
        out.println("members   " + members);
        out.println("data      " + config.dataDirectory().toAbsolutePath().normalize());
        out.println("sync      " + config.syncPolicy().configName());
        out.flush();
    }
}
