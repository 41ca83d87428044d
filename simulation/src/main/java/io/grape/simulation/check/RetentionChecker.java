package io.grape.simulation.check;

import io.grape.model.schema.CollectionDefinition;
import io.grape.simulation.world.WallClocks;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CollectionDescriptor;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Checks that a collection leaves the catalog only after it was dropped, and after two nodes' clocks have shown the end of
 * its retention, whose start no single clock may have set back. The workloads never ask for an earlier removal, and the simulated nodes never need the space.
 */
final class RetentionChecker {
    /** More than a drop can take from its leader's clock to its commit. */
    private static final long MAX_COMMIT_DELAY_MS = 60_000;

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
        catalog.dropped().stream()
                .map(CollectionDescriptor::definition)
                .filter(dropped -> !definitions.contains(dropped))
                .forEach(this::checkDrop);
        revision = catalog.revision();
        definitions = catalog.allIncludingDropped().stream()
                .map(CollectionDescriptor::definition)
                .toList();
    }

    private void checkDrop(CollectionDefinition dropped) {
        Instant keptUntil = Objects.requireNonNull(dropped.drop()).keptUntil();
        if (keptUntil.toEpochMilli() < clocks.earliestSupportedTimeMs() - MAX_COMMIT_DELAY_MS) {
            throw new Violation(
                    Violation.Invariant.DROP_IS_RETAINED,
                    "collection " + dropped.id() + " was dropped with a retention that ended at " + keptUntil);
        }
    }

    private void checkRemoval(CollectionDefinition removed) {
        CollectionDefinition.Drop drop = removed.drop();
        if (drop == null || drop.keptUntil().toEpochMilli() > clocks.supportedTimeMs()) {
            throw new Violation(
                    Violation.Invariant.DROP_IS_RETAINED,
                    "collection " + removed.id() + " was removed "
                            + (drop == null ? "without a retention" : "before " + drop.keptUntil())
                            + "; the latest supported time was " + Instant.ofEpochMilli(clocks.supportedTimeMs()));
        }
        removals++;
    }

    /** Returns the number of collections that were removed at the end of their retention. */
    long removals() {
        return removals;
    }
}
