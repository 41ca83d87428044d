package io.grape.cluster.health;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import io.grape.store.admission.StorageAdmission;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.DamagedPoints;
import java.util.ArrayList;
import java.util.List;

/** Finds the storage conditions that would make requests fail, without waiting for one to fail. Thread-safe. */
record StorageCheck(HostedGroups groups, DiskSpaceMonitor disk, NodeLimits limits) {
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
