package io.grape.testbed;

import io.grape.cli.ServedNode;
import io.grape.codecs.GrapeException;
import io.grape.node.GrapeNode;
import io.grape.node.NodeEnvironment;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.raft.core.BootstrapPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Main class of a node process with injectable network, disk and clock faults. Accepts the arguments and environment
 * of {@code grape serve}. The system property {@code grape.chaos.defect} selects a {@link Mutant}, and
 * {@code grape.chaos.http-host} enables the gateway on an address.
 */
final class FaultyNode {
    static final String DEFECT_PROPERTY = "grape.chaos.defect";
    static final String HTTP_HOST_PROPERTY = "grape.chaos.http-host";
    static final String UNSYNCED_DIRECTORY = "unforced";
    private static final int EXIT_FAILURE = 74;

    private FaultyNode() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        String defect = System.getProperty(DEFECT_PROPERTY);
        if (defect != null) {
            Mutant.of(defect).apply();
        }
        Path configFile = Path.of(optionValue("--config", arguments)).toAbsolutePath();
        exitWithParent(Long.parseLong(optionValue("--parent-pid", arguments)));
        NodeConfig config = NodeConfigFile.load(configFile, variables());
        Path directory = configFile.resolveSibling("");
        NodeFaults faults = NodeFaults.open(directory);
        NodeEnvironment environment = new NodeEnvironment(
                new FaultInjectingSender(
                        new FaultyLinks(faults, ProcessHandle.current().pid())),
                new FaultyFiles(faults, directory.resolve(UNSYNCED_DIRECTORY)),
                new FaultyClock(faults, System::nanoTime));
        try {
            if (System.getProperty(HTTP_HOST_PROPERTY) == null) {
                try (GrapeNode node = GrapeNode.launch(config, BootstrapPolicy.ALL_MEMBERS, environment)) {
                    onStarted(config, node::close);
                    node.awaitShutdown();
                }
            } else {
                try (ServedNode served = ServedNode.launch(config, BootstrapPolicy.ALL_MEMBERS, environment)) {
                    onStarted(config, served::close);
                    served.awaitGateway();
                    served.node().awaitShutdown();
                }
            }
        } catch (GrapeException e) {
            LoggerFactory.getLogger(FaultyNode.class)
                    .error("Node exited: code={} text={}", e.code(), e.getMessage(), e);
            System.exit(EXIT_FAILURE);
        }
    }

    private static void onStarted(NodeConfig config, Runnable onShutdown) {
        Runtime.getRuntime().addShutdownHook(new Thread(onShutdown, "stop-node"));
        System.out.println("Node started: node=" + config.nodeId());
    }

    private static Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        String host = System.getProperty(HTTP_HOST_PROPERTY);
        if (host != null) {
            variables.put("GRAPE_HTTP_HOST", host);
        }
        return variables;
    }

    private static String optionValue(String option, String[] arguments) {
        for (int i = 0; i + 1 < arguments.length; i++) {
            if (arguments[i].equals(option)) {
                return arguments[i + 1];
            }
        }
        throw new IllegalArgumentException("missing required option " + option);
    }

    private static void exitWithParent(long pid) {
        ProcessHandle.of(pid).ifPresent(parent -> {
            var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(EXIT_FAILURE));
        });
    }
}
