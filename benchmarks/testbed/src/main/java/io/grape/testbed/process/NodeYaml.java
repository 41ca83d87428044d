package io.grape.testbed.process;

/** Generates sections of a node's configuration file. */
public final class NodeYaml {
    private NodeYaml() {}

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
