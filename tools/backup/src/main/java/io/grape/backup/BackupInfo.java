package io.grape.backup;

import java.util.Map;

/**
 * A summary of a complete backup. Immutable.
 *
 * @param id the backup's id, which sorts by the time of its start
 * @param clusterUid the cluster that was backed up, or {@link #UNKNOWN_CLUSTER}
 * @param collections the number of points by collection name
 * @param bytes size of its data, including that shared with other backups
 * @param addedBytes size of the data that this backup wrote
 * @param isOneInstant whether it shows one instant, as every backup made since release 0.4.0 does
 */
public record BackupInfo(
        String id,
        String clusterUid,
        Map<String, Long> collections,
        long bytes,
        long addedBytes,
        boolean isOneInstant) {
    /** Stands for the UID in a backup that records none. */
    public static final String UNKNOWN_CLUSTER = "unknown";

    /** Returns the number of points in all collections. */
    public long points() {
        return collections.values().stream().mapToLong(Long::longValue).sum();
    }
}
