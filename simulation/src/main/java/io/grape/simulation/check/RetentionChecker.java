package io.grape.simulation.check;

import io.grape.model.schema.CollectionDefinition;
import io.grape.simulation.world.WallClocks;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CollectionDescriptor;
import java.time.Instant;
import java.util.List;

/**
 * Checks that a collection leaves the catalog only after it was dropped, and after some node's clock has shown the end of
 * its retention. The workloads never ask for an earlier removal, and the simulated nodes never need the space.
 */
final class RetentionChecker {
    private final WallClocks clocks;
    private List<CollectionDefinition> definitions = List.of();
    private long revision;
    private long removals;

    RetentionChecker(WallClocks clocks) {
        this.clocks = clocks;
    }

    /** Checks the metadata group's catalog after an entry. Only the first replica to reach each revision is checked. */
    void onApplied(Catalog<?> catalog) {
        if (catalog.revision() <= revision) {
            return;
        }
        for (CollectionDefinition previous : definitions) {
            if (catalog.byIdIncludingDropped(previous.id()) == null) {
                checkRemoval(previous);
            }
        }
        revision = catalog.revision();
        definitions = catalog.allIncludingDropped().stream()
                .map(CollectionDescriptor::definition)
                .toList();
    }

    private void checkRemoval(CollectionDefinition removed) {
        CollectionDefinition.Drop drop = removed.drop();
        if (drop == null || drop.keptUntil().toEpochMilli() > clocks.latestReadingMs()) {
            throw new Violation(
                    Violation.Invariant.DROP_IS_RETAINED,
                    "collection " + removed.id() + " was removed "
                            + (drop == null ? "without a retention" : "before " + drop.keptUntil())
                            + "; the latest time on any node was " + Instant.ofEpochMilli(clocks.latestReadingMs()));
        }
        removals++;
    }

    /** Returns the number of collections that were removed at the end of their retention. */
    long removals() {
        return removals;
    }
}
