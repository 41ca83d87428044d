package io.grape.benchmarks.chaos.nodes;

import io.grape.codecs.GrapeException;
import io.grape.node.GrapeNode;
import io.grape.node.NodeSeams;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.raft.core.Formation;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Main class of a node process with injectable network, disk and clock faults. Accepts the arguments and environment
 * of {@code grape serve}. The system property {@code grape.chaos.defect} selects a {@link BrokenBuild}.
 */
final class ChaosNode {
    static final String DEFECT = "grape.chaos.defect";
    static final String UNFORCED = "unforced";
    private static final int FAILED = 74;

    private ChaosNode() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        String defect = System.getProperty(DEFECT);
        if (defect != null) {
            BrokenBuild.of(defect).apply();
        }
        Path file = Path.of(valueOf("--config", arguments)).toAbsolutePath();
        stopWith(Long.parseLong(valueOf("--parent-pid", arguments)));
        NodeConfig config = NodeConfigFile.load(file, System.getenv());
        Path directory = file.resolveSibling("");
        NodeFaults faults = NodeFaults.open(directory);
        NodeSeams seams = new NodeSeams(
                new FaultyLinks(faults, ProcessHandle.current().pid()),
                new FaultyFiles(faults, directory.resolve(UNFORCED)),
                new FaultyClock(faults, System::nanoTime));
        try (GrapeNode node = GrapeNode.launch(config, Formation.ALL_MEMBERS, seams)) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close, "stop-node"));
            System.out.println("Node started: node=" + config.nodeId());
            node.awaitShutdown();
        } catch (GrapeException failed) {
            System.out.println("Node exited: code=" + failed.code() + " text=" + failed.getMessage());
            System.exit(FAILED);
        }
    }

    private static String valueOf(String option, String[] arguments) {
        for (int i = 0; i + 1 < arguments.length; i++) {
            if (arguments[i].equals(option)) {
                return arguments[i + 1];
            }
        }
        throw new IllegalArgumentException("missing required option " + option);
    }

    private static void stopWith(long pid) {
        ProcessHandle.of(pid).ifPresent(parent -> {
            var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(FAILED));
        });
    }
}
