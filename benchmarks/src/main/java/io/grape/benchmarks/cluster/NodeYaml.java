package io.grape.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What benchmarks change in the configuration of a node that has not started yet. */
public final class NodeYaml {
    private NodeYaml() {}

    /**
     * Adds a key to the section {@code cluster}, which the file has already.
     *
     * @param value 0 leaves the default
     * @throws IOException if the file cannot be written
     */
    public static void setOfCluster(Path file, String key, int value) throws IOException {
        if (value > 0) {
            String text = Files.readString(file);
            Files.writeString(file, text.replace("cluster:\n", "cluster:\n  " + key + ": " + value + "\n"));
        }
    }

    /**
     * Returns the section {@code limits}, to which more keys may be appended. A collection takes room in each group, and each group keeps room for what may
     * be in flight to it.
     *
     * @param groups that hold points; 0 is one for each node, for which these are the defaults
     */
    public static String limitsFor(int groups) {
        return "limits:\n  budget-mib: " + Math.max(8192, groups * 16) + "\n  in-flight-mib: "
                + 64 / Math.clamp(groups, 1, 64) + "\n";
    }
}
