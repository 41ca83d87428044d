package io.grape.codecs;

/**
 * The versions of the behaviour on which all nodes must agree. A cluster activates a version once every member supports
 * it, and never lowers it. See {@code docs/how-to/upgrade.md}.
 */
public final class FeatureVersion {
    /** The version of a member that has not reported one. */
    public static final int UNKNOWN = 0;

    /** The version at the start of every log. */
    public static final int INITIAL = 1;

    /** Adds compaction on request and the import of stored rows, which restores a backup. */
    public static final int MAINTENANCE = 2;

    /** Adds the log entries, messages and file formats of release 0.3. */
    public static final int RELEASE_0_3 = 3;

    /** The highest version that this build supports. It also supports all earlier ones. */
    public static final int LATEST = RELEASE_0_3;

    private FeatureVersion() {}

    /** Returns the error message for a node that is too old for its cluster. */
    public static String describeUnsupported(int active, int supported) {
        return "the cluster has activated feature version " + active + ", but this node supports only up to "
                + supported + "; run the same Grape release as the other members";
    }
}
