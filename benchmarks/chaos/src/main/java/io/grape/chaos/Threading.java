package io.grape.chaos;

import io.grape.testbed.FaultyCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The threading modes of the nodes in a chaos run. */
public enum Threading {
    /** Every node chooses for this machine. */
    AUTO,
    /** Every node is shared. */
    SHARED,
    /** Every node is dedicated, and sizes its threads for 16 processors. */
    DEDICATED,
    /** Nodes are shared, or dedicated with one or two pipelines, depending on their id. */
    MIXED;

    /** Returns the mode of a seed. Any six consecutive seeds combine each explicit mode with TLS and with plain text. */
    public static Threading ofSeed(long seed) {
        return List.of(DEDICATED, SHARED, MIXED).get(Math.floorMod(seed, 3));
    }

    String configuration(int nodeId) {
        if (this != MIXED) {
            return "threading: " + this + "\n";
        }
        return nodeId % 3 == 0 ? SHARED.configuration(nodeId) : "threads:\n  pipelines: " + nodeId % 3 + "\n";
    }

    List<String> jvmOptions() {
        List<String> options = new ArrayList<>(FaultyCluster.FAST_START_JVM_OPTIONS);
        if (this == DEDICATED) {
            options.add("-XX:ActiveProcessorCount=16");
        }
        return options;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
