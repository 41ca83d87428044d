package io.grape.benchmarks.replication;

import io.grape.benchmarks.cluster.NodeProgram;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Three node processes of ours, started as an operator starts them. */
final class GrapeContender implements Contender {
    static final String NAME = "grape";

    private final LocalCluster cluster;

    private GrapeContender(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Ours at a sync policy.
     *
     * @param groups that share the entries; 1 is one log, as the peers have, and 0 one for each node, as it is by default
     */
    record Ours(String policy, String idle, int mtuLength, int groups) implements Launch {
        @Override
        public String name() {
            return "Grape, " + policy;
        }

        @Override
        public String kind() {
            return NAME;
        }

        @Override
        public Contender start(Path directory) throws IOException {
            ClusterSpec spec = new ClusterSpec(ReplicationBenchmark.MEMBERS, directory, NodeProgram.of(AeronTuning.jvmOptions(mtuLength)), policy);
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
