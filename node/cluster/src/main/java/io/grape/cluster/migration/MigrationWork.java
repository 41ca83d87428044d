package io.grape.cluster.migration;

import io.grape.shards.migration.ImportProgress;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.group.ShardViews;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.migration.PurgeScan;
import io.grape.store.migration.ShardScope;
import io.grape.store.ownership.OwnedShards;
import io.grape.vectors.model.VectorsException;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * This node's background work for one migration. None of it is replicated, and any node can start it again from
 * the replicated state. Confined to the inbound agent's thread.
 */
final class MigrationWork implements AutoCloseable {
    /** Deleting a row is about as much work as importing this many bytes, which gives batches of 512 rows by default. */
    private static final int CHUNK_BYTES_PER_PURGED_ROW = 64;

    private static final long PURGE_RETRY_NS = 4 * ProposedSteps.RETRY_INTERVAL_NS;

    private final int shard;
    private final long migrationId;
    private final MigrationLimits limits;
    private final IndexCatchUp indexes = new IndexCatchUp();
    private @Nullable ShardExport export;
    private @Nullable PurgeScan purge;
    private long nextPurgeNs;

    MigrationWork(MigrationTable.Entry entry, MigrationLimits limits) {
        this.shard = entry.shard();
        this.migrationId = entry.migration().migrationId();
        this.limits = limits;
    }

    long migrationId() {
        return migrationId;
    }

    /** Adds the progress of the local indexes to an observation of the destination. */
    @Nullable
    ShardObservation withIndexing(@Nullable ShardObservation destination, long nowNs) {
        HostedGroup group = destination == null ? null : destination.localGroup();
        if (destination == null || group == null || !isImporting(destination)) {
            return destination;
        }
        long backlogRows = group.data().catalog().live().stream()
                .map(Collection::store)
                .mapToLong(store -> store.unindexedRows() + store.payloadIndex().pendingRows())
                .sum();
        long batchWork = group.data().catalog().live().stream()
                .mapToLong(collection -> collection.store().batchWork())
                .sum();
        ShardViews views = destination.views();
        ImportProgress progress = views.destination().progress();
        if (progress.receivedCost() == 0
                || !indexes.shouldWait(backlogRows, group.data().shards().firstRoundBytes() + batchWork, nowNs)) {
            return destination;
        }
        return new ShardObservation(
                group,
                destination.leaderNodeId(),
                destination.appliedIndex(),
                destination.catalogRevision(),
                views.with(progress.indexing()));
    }

    private boolean isImporting(ShardObservation destination) {
        return destination.views().destination().ownership().staging() == migrationId;
    }

    /** Starts, advances or ends the {@link #export}. */
    void pollExport(@Nullable ShardObservation source, @Nullable ShardObservation destination, long nowNs) {
        boolean isExporting =
                source != null && source.views().source().ownership().exporting() == migrationId;
        HostedGroup group = source == null ? null : source.localGroup();
        if (!isExporting || group == null || destination == null || !isImporting(destination)) {
            stopExport();
            return;
        }
        if (export == null || !export.source().equals(group)) {
            stopExport();
            export = new ShardExport(shard, group, limits, nowNs);
        }
        export.poll(destination.views(), nowNs);
    }

    /** Returns the export of the local source replica, or null if there is none. */
    @Nullable
    ShardExport export() {
        return export;
    }

    /** If this node leads a group that awaits a purge, advances the deletion, and returns whether no rows remain. */
    boolean purge(ShardObservation observed, MigrationProposer proposer, long nowNs) {
        HostedGroup group = observed.localGroup();
        if (group == null || !observed.isLocalLeader()) {
            stopPurge();
            return false;
        }
        PurgeScan scan = purge == null ? startPurge(group, nowNs) : purge;
        if (scan == null) {
            return false;
        }
        try {
            PurgeScan.State state = scan.step(group.data().catalog());
            if (state != PurgeScan.State.DELETING) {
                nextPurgeNs = nowNs;
            } else if (nowNs - nextPurgeNs >= 0 && proposer.proposePurgeRows(group.groupId(), migrationId, scan)) {
                nextPurgeNs = nowNs + PURGE_RETRY_NS;
            }
            return state == PurgeScan.State.FINISHED;
        } catch (VectorsException ex) {
            group.state().quarantine().absorb(ex);
            stopPurge();
            return false;
        }
    }

    /** Returns null while a snapshot is being loaded, when the stores may be older than the observed state. */
    private @Nullable PurgeScan startPurge(HostedGroup group, long nowNs) {
        OwnedShards shards = group.data().shards();
        if (!OwnedShards.isChanging(shards.ownershipVersion())) {
            int batchRows = Math.ceilDiv(limits.chunkBytes(), CHUNK_BYTES_PER_PURGED_ROW);
            purge = new PurgeScan(
                    new ShardScope(shard, shards.shardCount()), group.data().catalog(), batchRows);
            nextPurgeNs = nowNs;
        }
        return purge;
    }

    private void stopExport() {
        CloseHelper.close(export);
        export = null;
    }

    private void stopPurge() {
        CloseHelper.close(purge);
        purge = null;
    }

    @Override
    public void close() {
        stopExport();
        stopPurge();
    }
}
