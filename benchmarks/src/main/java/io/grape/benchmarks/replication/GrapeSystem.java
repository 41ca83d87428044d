package io.grape.benchmarks.replication;

import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.platform.JavaCommand;
import io.grape.testbed.process.NodeLaunchCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A running Grape cluster of three node processes, started through the production entry point. */
final class GrapeSystem implements SystemUnderTest {
    static final String NAME = "grape";

    private final LocalCluster cluster;

    private GrapeSystem(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Launches Grape with the given sync policy.
     *
     * @param groups number of data groups: 1 for a single log like the other systems, or 0 for the default of one per
     *     node
     * @param logOnly whether the members are {@link LogOnlyNode}s
     */
    record GrapeLauncher(String policy, String idle, int mtuLength, int groups, boolean logOnly) implements Launcher {
        @Override
        public String name() {
            return (logOnly ? "Grape without storage, " : "Grape, ") + policy;
        }

        @Override
        public String kind() {
            return NAME;
        }

        @Override
        public SystemUnderTest start(Path directory) throws IOException {
            List<String> options = AeronTuning.jvmOptions(mtuLength);
            ClusterSpec spec = new ClusterSpec(
                    ReplicationBenchmark.MEMBERS,
                    directory,
                    logOnly ? JavaCommand.of(LogOnlyNode.class.getName(), options) : NodeLaunchCommand.of(options),
                    policy);
            LocalCluster cluster = LocalCluster.create(spec, false);
            for (int node = 1; node <= ReplicationBenchmark.MEMBERS; node++) {
                Path file = directory.resolve("node-" + node).resolve("node.yaml");
                String text = Files.readString(file).replace("cluster:\n", "cluster:\n  groups: " + groups + "\n");
                // Disable indexing, because the other systems only replicate and acknowledge.
                Files.writeString(file, text + "aeron:\n  idle: " + idle + "\nindex:\n  enabled: false\n");
            }
            cluster.startAll();
            return new GrapeSystem(cluster);
        }
    }

    @Override
    public String address() {
        return String.join(",", List.copyOf(cluster.endpoints()));
    }

    @Override
    public List<Long> processIds() {
        return cluster.nodeIds().stream().map(cluster::pid).toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
