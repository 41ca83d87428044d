package io.grape.server.metrics;

import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.catalog.Collection;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Off-heap vector storage metrics, summed over all local groups and collections.
 *
 * @param groups supplies the local groups; must be thread-safe
 * @param budget the budget shared by all stores
 */
public record StoreMetrics(MetricRegistrar registrar, Supplier<List<GroupView>> groups, NodeBudget budget) {

    /** Registers the store metrics. */
    public void register() {
        new RecallMetrics(registrar, groups).register();
        registrar.longGauge(
                "grape_store_bytes",
                "Bytes of memory-mapped files that hold vectors, payloads and id maps.",
                budget::usedBytes);
        registrar.longGauge(
                "grape_store_budget_bytes",
                "Maximum total size of the node's stores (limits.node-budget-mib).",
                budget::limitBytes);
        registrar.longGauge(
                "grape_disk_free_bytes",
                "Free space on the data volume. Upserts are rejected before it falls to journal.min-free-mib.",
                budget.disk()::freeBytes);
        registrar.longGauge(
                "grape_last_backup_timestamp_seconds",
                "When the cluster's last backup succeeded, or 0 if none has.",
                this::lastBackupSeconds);
        sumGauge(
                "grape_unindexed_points",
                "Points not yet in a graph index, which searches must scan.",
                MappedStore::unindexedRows);
        sumGauge(
                "grape_store_deleted_rows",
                "Rows of deleted or overwritten points that await compaction.",
                mapped -> mapped.points().deletedRows());
        registrar.counter(
                "grape_expired_points_total",
                "Expired points that the local replicas have deleted, including during log replay.",
                total(DataStateMachine::expiredPoints));
        registrar.counter(
                "grape_filtered_writes_total",
                "Writes by filter that the local replicas have applied, including during log replay.",
                total(DataStateMachine::filteredWrites));
        registrar.counter(
                "grape_filtered_write_scans_total",
                "Writes by filter whose points the apply thread had to find itself.",
                total(DataStateMachine::filteredWriteScans));
        sumGauge(
                "grape_store_remapped_nodes",
                "Graph nodes that the last compaction of each store kept instead of inserting them again.",
                mapped -> mapped.collection().remappedNodes());
        sumGauge(
                "grape_store_segments",
                "Vector store segment files.",
                mapped -> mapped.points().fileCount());
    }

    private long lastBackupSeconds() {
        return groups.get().stream()
                .mapToLong(group -> group.state() instanceof MetadataStateMachine metadata
                        ? metadata.cluster().lastBackupMs() / 1000
                        : 0)
                .max()
                .orElse(0);
    }

    private ReplicaTotal<StateMachine> total(ToLongFunction<DataStateMachine> counter) {
        return new ReplicaTotal<>(
                () -> groups.get().stream().map(GroupView::state).toList(),
                state -> state instanceof DataStateMachine data ? counter.applyAsLong(data) : 0);
    }

    private void sumGauge(String name, String help, ToLongFunction<MappedStore> extractor) {
        registrar.longGauge(name, help, () -> {
            long sum = 0;
            for (GroupView group : groups.get()) {
                for (Collection collection :
                        group.state().stores().collections().live()) {
                    sum += valueOf(collection, extractor);
                }
            }
            return sum;
        });
    }

    private static long valueOf(Collection collection, ToLongFunction<MappedStore> extractor) {

        try {
            return extractor.applyAsLong(MappedStore.of(collection.store()));
        } catch (VectorsException e) {
            if (e.reason() == Reason.STORE_CLOSED) {
                // The collection was dropped after the catalog was read.
                return 0;
            }
            throw e;
        }
    }
}
