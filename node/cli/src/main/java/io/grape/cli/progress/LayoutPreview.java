package io.grape.cli.progress;

import io.grape.client.LayoutChange;
import io.grape.shards.health.Capacity;
import java.util.List;
import java.util.Locale;

/** Describes a change of the cluster's layout before it starts. */
public final class LayoutPreview {
    private static final String WARNING =
            "Warning:     with no more nodes than replicas, partitioning adds no capacity; it only spreads the leaders of writes";

    private LayoutPreview() {}

    /** Returns one line each for the groups, the capacity, the cost of a search and atomicity, and any warning. */
    public static List<String> lines(LayoutChange.Preview preview) {
        // The square root fits the measurements in "Full copies and partitions" in docs/benchmarks.md.
        double searchCost = Math.sqrt((double) preview.groupsAfter() / preview.groupsBefore());
        String atomicity = preview.groupsAfter() == 1
                ? "every write of up to 8 MiB will be atomic"
                : "only writes to one point or one shard key will be atomic; other batches and writes by filter will not";
        String effects = String.format(
                Locale.ROOT,
                """
                Data groups: %d -> %d; nodes: %d
                Capacity:    the cluster can hold %.2f times as much; a node's share goes from %.0f %% to %.0f %%, \
                which is about %s of disk and %s of memory
                Search cost: a search without a shard key will read roughly %.1f times as many rows
                Atomicity:   %s
                """,
                preview.groupsBefore(),
                preview.groupsAfter(),
                preview.nodes(),
                preview.shareBefore() / preview.shareAfter(),
                100 * preview.shareBefore(),
                100 * preview.shareAfter(),
                Capacity.format(preview.diskBytes()),
                Capacity.format(preview.memoryBytes()),
                searchCost,
                atomicity);
        return (preview.hasTooFewNodes() ? effects + WARNING : effects).lines().toList();
    }
}
