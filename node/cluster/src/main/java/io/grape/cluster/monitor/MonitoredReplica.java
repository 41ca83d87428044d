package io.grape.cluster.monitor;

import io.grape.store.digest.ShardRowCounter;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.vectors.model.VectorsException;

/** The monitor thread's state for the local replica of a data group. */
record MonitoredReplica(HostedGroup group, ShardRowCounter rows, GroupLoads loads) {
    static MonitoredReplica of(HostedGroup group, long nowNs) {
        OwnedShards owned = group.data().shards();
        var rows = new ShardRowCounter(
                owned.shardCount(), group.data()::catalog, group.data().quarantine());
        return new MonitoredReplica(
                group,
                rows,
                new GroupLoads(
                        group.groupId(),
                        owned.shardCount(),
                        owned.counters(),
                        group.digests()::contents,
                        rows::counts,
                        () -> liveBytes(group),
                        nowNs));
    }

    /** Counts and digests up to {@code maxRows} more rows. Returns whether any remain. */
    boolean scan(int maxRows, long nowNs) {
        loads.hide(group.data().shards().readableShards().hidden());
        boolean isCounting = rows.doWork(maxRows, nowNs);
        try {
            return group.digests().doWork(maxRows) > 0 || isCounting;
        } catch (VectorsException ex) {
            if (!group.data().quarantine().enterIfCorrupt(ex)) {
                throw ex;
            }
            group.digests().close();
            return isCounting;
        }
    }

    void close() {
        group.digests().close();
        rows.close();
    }

    private static long liveBytes(HostedGroup group) {
        return group.data().catalog().allIncludingDropped().stream()
                .mapToLong(collection -> collection.store().liveBytes())
                .sum();
    }
}
