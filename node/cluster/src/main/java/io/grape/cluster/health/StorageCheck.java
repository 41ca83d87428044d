package io.grape.cluster.health;

import com.sun.management.OperatingSystemMXBean;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.health.Capacity;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import io.grape.shards.replicas.ReplicaTable;
import io.grape.store.admission.StorageAdmission;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.DamagedPoints;
import io.grape.store.storage.MappedStore;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/** Finds the storage conditions that would make requests fail, without waiting for one to fail. Thread-safe. */
record StorageCheck(HostedGroups groups, DiskSpaceMonitor disk, NodeLimits limits) {
    /** Three quarters of the memory of the machine or container, as for preloading. The heap may take the rest. */
    private static final long MEMORY_LIMIT_BYTES =
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize() / 4 * 3;

    /** See {@link HealthMonitor#capacity}. */
    Capacity capacity(int groupId) {
        long nodeBytes = 0;
        long diskBytes = 0;
        long memoryBytes = 0;
        for (HostedGroup group : groups.dataGroups()) {
            for (Collection collection : group.data().catalog().allIncludingDropped()) {
                if (collection.store() instanceof MappedStore mapped) {
                    nodeBytes += mapped.points().fileBytes();
                    if (groupId == HostedGroups.METADATA || groupId == group.groupId()) {
                        diskBytes += mapped.points().fileBytes();
                        memoryBytes += mapped.points().requiredMemoryBytes();
                    }
                }
            }
        }
        long freeBytes = Math.clamp(disk.freeBytes() - disk.reservedBytes(), 0, NodeLimits.UNLIMITED_BYTES);
        long diskLimitBytes = Math.min(nodeBytes + freeBytes, limits.nodeBudgetBytes());
        return new Capacity(diskBytes, diskLimitBytes, memoryBytes, MEMORY_LIMIT_BYTES);
    }

    /** Recommends partitioning if this node is running short of room for its full copy, or has been left without one. */
    List<Problem> adviseOnFullCopy() {
        Capacity capacity = capacity(HostedGroups.METADATA);
        String evidence;
        if (capacity.isRunningShort()) {
            evidence = "its copy takes %s of %s of disk, and %s of %s of memory"
                    .formatted(
                            Capacity.format(capacity.diskBytes()), Capacity.format(capacity.diskLimitBytes()),
                            Capacity.format(capacity.memoryBytes()), Capacity.format(capacity.memoryLimitBytes()));
        } else if (groups.dataGroups().isEmpty()
                && groups.members(HostedGroups.METADATA).size() > ReplicaTable.MAX_VOTERS) {
            evidence = "it holds no data, because there are at most " + ReplicaTable.MAX_VOTERS + " full copies";
        } else {
            return List.of();
        }
        String message = "node " + groups.nodeId() + ": " + evidence
                + "; with more nodes than cluster.replicas, 'grape cluster partition' divides the data among them";
        return List.of(Problem.of(Kind.PARTITIONING_ADVISED, groups.nodeId(), Problem.ALL, false, message));
    }

    /** Checks the free space against the threshold. */
    List<Problem> freeSpace() {
        if (disk.fits(0)) {
            return List.of();
        }
        String message = "writing " + disk.describeShortage(0);
        // The threshold does not apply to metadata, so that collections can be dropped.
        return groups.dataGroups().stream()
                .map(group -> problem(Kind.STORAGE_FULL, group, message))
                .toList();
    }

    /** Checks every collection of every local replica. */
    List<Problem> collections() {
        List<Problem> problems = new ArrayList<>();
        for (HostedGroup group : groups.dataGroups()) {
            for (Collection collection : group.data().catalog().live()) {
                DamagedPoints.describe(group.data().quarantine(), collection)
                        .ifPresent(damage -> problems.add(
                                problem(Kind.DAMAGED_POINTS, group, damage).in(collection.id())));
                GrapeException rejection =
                        disk.fits(0) ? StorageAdmission.probe(group.data(), collection, limits) : null;
                if (rejection != null) {
                    Kind kind = rejection.code() == ErrorCode.MEMORY_LIMIT ? Kind.MEMORY_LIMIT : Kind.STORAGE_FULL;
                    problems.add(problem(kind, group, String.valueOf(rejection.getMessage()))
                            .in(collection.id()));
                }
            }
        }
        return problems;
    }

    private Problem problem(Kind kind, HostedGroup group, String message) {
        return Problem.of(
                kind,
                groups.nodeId(),
                group.groupId(),
                group.status().isLeader(),
                "node " + groups.nodeId() + ": " + message);
    }
}
