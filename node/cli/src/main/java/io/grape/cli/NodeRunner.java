package io.grape.cli;

import io.grape.gateway.Gateway;
import io.grape.node.config.NodeConfig;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.security.ServerKey;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs a node in the foreground of the current process. */
final class NodeRunner {
    private NodeRunner() {}

    /**
     * Runs a node until SIGTERM, SIGINT or a failure.
     *
     * @param out receives the startup banner
     */
    static int run(NodeConfig config, BootstrapPolicy bootstrapPolicy, PrintWriter out) throws InterruptedException {
        try (ServedNode served = ServedNode.launchCold(config, bootstrapPolicy)) {
            // On SIGTERM or SIGINT, the JVM waits for this hook to close the node before exiting.
            Runtime.getRuntime().addShutdownHook(new Thread(served::close, "stop-node"));
            Optional<Gateway> gateway = served.awaitGateway();
            Duration limit = Duration.ofSeconds(config.operation().warmUpSeconds());
            if (gateway.isPresent() && limit.isPositive()) {
                gateway.get().connectEarly(new String(ServerKey.credentials(System.getenv()), StandardCharsets.UTF_8));
                var shape = WarmUp.Shape.of(config, gateway.get());
                new WarmUp(shape.rounds(), limit, shape).run();
            }
            // Frees the buffers of the warm-up and promotes the objects of startup. Otherwise the first young
            // collections would copy them, and pause a node that is by then serving requests.
            System.gc();
            IdleCollector.start();
            served.node().setWarmingUp(false);
            printBanner(config, gateway, out);
            served.node().awaitShutdown();
        }
        return ExitCode.OK;
    }

    private static void printBanner(NodeConfig config, Optional<Gateway> gateway, PrintWriter out) {
        String members = config.members().stream()
                .filter(member -> !member.endpoint().isEmpty())
                .map(member -> member.nodeId() + "=" + member.endpoint())
                .collect(Collectors.joining(", "));
        out.println("node      " + config.nodeId() + " (pid "
                + ProcessHandle.current().pid() + ")");
        out.println("endpoint  " + config.endpoint() + " (UDP)");
        out.println("http      " + gateway.map(Gateway::httpUrl).orElse("none"));
        gateway.ifPresent(started -> {
            out.println("grpc      " + started.grpcUrl());
            out.println("console   " + started.httpUrl() + "/dashboard");
        });
        out.println("members   " + members);
        out.println("data      " + config.dataDirectory().toAbsolutePath().normalize());
        out.println("sync      " + config.syncPolicy().configName());
        out.flush();
    }
}
