package io.grape.benchmarks.replication;

import io.grape.benchmarks.cluster.NodeProgram;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.platform.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three node processes of ours, started as an operator starts them. */
final class GrapeContender implements Contender {
    static final String NAME = "grape";

    /** Among the peers: nodes of ours that {@link LogOnlyNode store nothing}. */
    static final String LOG_ONLY = "log-only";

    private final LocalCluster cluster;

    private GrapeContender(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Ours at a sync policy.
     *
     * @param groups that share the entries; 1 is one log, as the peers have, and 0 one for each node, as it is by default
     * @param stores whether the points are stored, as they are in all that is shipped
     */
    record Ours(String policy, String idle, int mtuLength, int groups, boolean stores) implements Launch {
        @Override
        public String name() {
            return (stores ? "Grape, " : "Grape, log only, ") + policy;
        }

        @Override
        public String kind() {
            return NAME;
        }

        @Override
        public Contender start(Path directory) throws IOException {
            ClusterSpec spec = new ClusterSpec(ReplicationBenchmark.MEMBERS, directory, program(), policy);
            LocalCluster cluster = LocalCluster.create(spec, false);
            for (int node = 1; node <= ReplicationBenchmark.MEMBERS; node++) {
                Path file = directory.resolve("node-" + node).resolve("node.yaml");
                String text = Files.readString(file).replace("cluster:\n", "cluster:\n  groups: " + groups + "\n");
                // The peers replicate and answer, and so do ours: no graph is built.
                Files.writeString(file, text + "aeron:\n  idle: " + idle + "\nindex:\n  enabled: false\n");
            }
            cluster.startAll();
            return new GrapeContender(cluster);
        }

        private List<String> program() throws IOException {
            List<String> options = new ArrayList<>(AeronTuning.jvmOptions(mtuLength));
            if (stores) {
                return NodeProgram.of(options);
            }
            return JavaCommand.of(LogOnlyNode.class.getName(), options);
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
