package io.grape.cli;

import io.grape.node.GrapeNode;
import io.grape.node.config.NodeConfig;
import io.grape.raft.core.Formation;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Runs a node in the foreground of the current process. */
final class ServedNode {
    private static final long FIRST_ANSWERS_NS = TimeUnit.SECONDS.toNanos(1);

    private ServedNode() {}

    /**
     * Runs a node until SIGTERM, SIGINT or a failure.
     *
     * @param out receives the startup banner
     */
    static int run(NodeConfig config, Formation formation, PrintWriter out) throws InterruptedException {
        try (GrapeNode node = GrapeNode.launch(config, formation)) {
            // On SIGTERM or SIGINT, the JVM waits for this hook to close the node before exiting.
            Runtime.getRuntime().addShutdownHook(new Thread(node::close, "stop-node"));
            print(node, out);
            collectWhileNobodyWaits();
            node.awaitShutdown();
        }
        return ExitCode.OK;
    }

    /**
     * Promotes long-lived startup objects to the old generation. Otherwise the first two young collections would copy
     * them and pause a node that is by then leading groups. The short delay lets a single node serve its first
     * requests, and ends before a cluster relies on the node.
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
        out.println("node      " + config.nodeId() + " (pid " + ProcessHandle.current().pid() + ")");
        out.println("endpoint  " + config.endpoint() + " (UDP)");
        out.println("http      " + (http == null ? "none" : http));
        out.println("members   " + members);
        out.println("data      " + config.dataDirectory().toAbsolutePath().normalize());
        out.println("sync      " + config.syncPolicy().configName());
        out.flush();
    }
}
