package io.grape.reads.control;

import io.grape.shards.replicas.Layout;
import java.util.List;

/** What status replies report from the state of the metadata group. Thread-safe. */
public interface ClusterSummary {
    /** Returns the cluster's random identifier, which backups record, or 0 until it has been assigned. */
    long clusterUid();

    /** Returns the number of voters assigned to a data group, or 0 if none are recorded. */
    int desiredReplicas(int groupId);

    /** Returns when the last backup succeeded, in milliseconds since the epoch, or 0. */
    long lastBackupMs();

    /** Returns how the cluster divides its data. */
    Layout layout();

    /** Returns the ids of the cluster's nodes. */
    List<Integer> nodes();
}
