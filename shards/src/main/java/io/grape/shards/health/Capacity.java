package io.grape.shards.health;

import java.util.Locale;

/**
 * The space that the stores of a replica or a node take, and the limits of their node. Immutable.
 *
 * @param diskBytes size of the stores' files, including deleted rows but not payload indexes
 * @param diskLimitBytes size that all stores on the node may reach, given its free space and its quota
 * @param memoryBytes estimate of the memory that the stores need for their codes, graphs, rows and id maps
 * @param memoryLimitBytes memory available to all stores on the node
 */
public record Capacity(long diskBytes, long diskLimitBytes, long memoryBytes, long memoryLimitBytes) {
    /** Reported to scoped keys. */
    public static final Capacity UNKNOWN = new Capacity(0, 0, 0, 0);

    /**
     * Returns whether the node has only just enough room left to partition. Until its next compaction, a node holds the
     * shards that it has imported in addition to its full copy.
     */
    public boolean isRunningShort() {
        return diskBytes > diskLimitBytes / 2 || memoryBytes > memoryLimitBytes / 3 * 2;
    }

    /** Formats a size for messages, in MiB or GiB. */
    public static String format(long bytes) {
        return bytes < 1 << 30
                ? String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20))
                : String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1 << 30));
    }
}
