package io.grape.testbed.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Edits a node's configuration file before the node starts. */
public final class NodeYaml {
    private NodeYaml() {}

    /**
     * Adds a key to the file's existing {@code cluster} section.
     *
     * @throws IOException if the file cannot be written
     */
    public static void setClusterKey(Path file, String key, int value) throws IOException {
        String text = Files.readString(file);
        Files.writeString(file, text.replace("cluster:\n", "cluster:\n  " + key + ": " + value + "\n"));
    }

    /**
     * Returns a {@code limits} section scaled to the number of groups, because each group reserves memory for
     * in-flight writes. Callers may append more keys.
     *
     * @param groups number of data groups, or 0 (one per node) for the default limits
     */
    public static String limitsFor(int groups) {
        return "limits:\n  in-flight-mib: " + 64 / Math.clamp(groups, 1, 64) + "\n";
    }
}
