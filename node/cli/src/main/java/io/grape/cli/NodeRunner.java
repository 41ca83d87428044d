package io.grape.cli;

import io.grape.gateway.Gateway;
import io.grape.node.DataDirectory;
import io.grape.node.GrapeNode;
import io.grape.node.WipedFounderCheck;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PythonDirectory;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.security.ServerKey;
import io.grape.server.status.NodeHealth;
import io.grape.vectors.kernel.Kernels;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs a node in the foreground of the current process. */
final class NodeRunner {
    private NodeRunner() {}

    /** Runs {@link WipedFounderCheck}. A new node uses its idle second for the kernel probe, the longest part of a warm-up. */
    static void checkFounder(NodeConfig config) {
        boolean warmsUp =
                config.operation().http().enabled() && config.operation().warmUpSeconds() > 0;
        if (warmsUp && !DataDirectory.isInitialized(config.dataDirectory())) {
            var _ = Kernels.startProbe();
        }
        WipedFounderCheck.run(config);
    }

    /**
     * Runs a node until SIGTERM, SIGINT or a failure.
     *
     * @param out receives the startup banner
     * @param onStarted runs once the node accepts requests and an exit would close it; receives its gateway, if it has one
     */
    static int run(
            NodeConfig config, BootstrapPolicy bootstrapPolicy, PrintWriter out, Consumer<Optional<Gateway>> onStarted)
            throws InterruptedException {
        try (ServedNode served = ServedNode.launchCold(config, bootstrapPolicy)) {
            // On SIGTERM or SIGINT, the JVM waits for this hook to close the node before exiting.
            Runtime.getRuntime().addShutdownHook(new Thread(served::close, "stop-node"));
            Optional<Gateway> gateway = served.awaitGateway();
            gateway.ifPresent(started ->
                    started.connectEarly(new String(ServerKey.credentials(System.getenv()), StandardCharsets.UTF_8)));
            printBanner(config, gateway, out);
            onStarted.accept(gateway);
            boolean warmsUp = gateway.isPresent() && config.operation().warmUpSeconds() > 0;
            if (warmsUp || config.members().size() > 1) {
                var _ = Kernels.startProbe();
            }
            if (warmsUp) {
                warmUp(served.node(), WarmUp.Shape.of(config, gateway.get()), out);
            }
            // Frees the buffers of the warm-up and promotes the objects of startup. Otherwise the first young
            // collections would copy them, and pause a node that is by then ready. The launcher's heap options rely on
            // it too.
            System.gc();
            served.node().setWarmUpPercent(NodeHealth.WARM);
            IdleCollector.start();
            served.node().awaitShutdown();
        }
        return ExitCode.OK;
    }

    private static void warmUp(GrapeNode node, WarmUp.Shape shape, PrintWriter out) throws InterruptedException {
        out.println("warm-up   started; requests are already served, and only /readyz waits");
        out.flush();
        Duration limit = Duration.ofSeconds(node.config().operation().warmUpSeconds());
        new WarmUp(shape.rounds(), limit, shape).run(percent -> {
            node.setWarmUpPercent(percent);
            out.println("warm-up   " + percent + " %");
            out.flush();
        });
        out.println("warm-up   done");
        out.flush();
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
        PythonDirectory.describe(config, System.getenv()).ifPresent(note -> out.println("          " + note));
        out.println("sync      " + config.syncPolicy().configName());
        out.flush();
    }
}
