package io.grape.shards.migration;

import io.grape.shards.migration.DestinationView.Check;

/**
 * Derives the next step of a shard migration from durable state.
 *
 * <p>The metadata group's leader reads the state of the metadata, source and destination groups, proposes the step
 * returned here, and repeats. The coordinator is stateless, so it can crash between any two steps. Concurrent
 * coordinators are also safe: each group revalidates a command when applying it and ignores stale ones (see
 * {@link ShardHolding} and {@link MigrationTable}).
 *
 * <p>Thread-safe.
 */
public final class HandoffCoordinator {
    private HandoffCoordinator() {}

    /**
     * Returns the next step of a migration.
     *
     * @param entry the migration as committed by the metadata group
     * @param source applied state of the source group
     * @param destination applied state of the destination group
     * @param limits thresholds for sealing and aborting
     * @param giveUp whether an operator, a timeout or the planner requested an abort; ignored once the migration has
     *     committed
     */
    public static HandoffStep next(
            MigrationTable.Entry entry,
            SourceView source,
            DestinationView destination,
            HandoffLimits limits,
            boolean giveUp) {
        if (entry.isFinished()) {
            return HandoffStep.NONE;
        }
        long id = entry.migration().migrationId();
        return switch (entry.migration().state()) {
            case STARTED -> giveUp ? HandoffStep.ABORT : copy(id, source, destination, limits);
            case READY -> giveUp ? HandoffStep.ABORT : HandoffStep.COMMIT;
            case COMMITTED -> handOver(id, source, destination);
            case ABORTED -> cleanUp(id, source, destination);
        };
    }

    private static HandoffStep copy(long id, SourceView source, DestinationView destination, HandoffLimits limits) {
        ShardHolding from = source.holding();
        ShardHolding to = destination.holding();
        if (to.staging() != id) {
            // The import can never start if the destination owns the shard or has closed this or a later migration.
            boolean hopeless = to.owner() || to.closedThrough() >= id;
            return hopeless ? HandoffStep.ABORT : HandoffStep.IMPORT_BEGIN;
        }
        if (from.exporting() != id) {
            boolean hopeless = !from.owner() || from.closedThrough() >= id;
            return hopeless ? HandoffStep.ABORT : HandoffStep.EXPORT_BEGIN;
        }
        if (source.isOverfull() || destination.check() == Check.DIFFERENT) {
            return HandoffStep.ABORT;
        }
        if (from.sealedFor() == id) {
            if (to.stagedIndex() < from.sealedIndex()) {
                return HandoffStep.COPY;
            }
            return destination.check() == Check.EQUAL ? HandoffStep.READY : HandoffStep.VERIFY;
        }
        return beforeSeal(destination, limits);
    }

    private static HandoffStep beforeSeal(DestinationView destination, HandoffLimits limits) {
        if (destination.rounds() == 0) {
            return HandoffStep.COPY;
        }
        // The first round copies the whole shard, so only later rounds reflect the write rate.
        boolean small = destination.lastRoundRows() <= limits.sealBelowRows();
        if (small) {
            return HandoffStep.SEAL;
        }
        if (destination.rounds() < limits.maxRounds()) {
            return HandoffStep.COPY;
        }
        return destination.lastRoundRows() <= limits.maxSealRows() ? HandoffStep.SEAL : HandoffStep.ABORT;
    }

    private static HandoffStep handOver(long id, SourceView source, DestinationView destination) {
        if (destination.holding().closedThrough() < id) {
            return HandoffStep.OWN;
        }
        if (destination.check() == Check.PENDING) {
            // The destination is already migrating the shard again, so the local metadata replica is stale.
            return HandoffStep.NONE;
        }
        if (destination.check() == Check.DIFFERENT) {
            return HandoffStep.ALARM;
        }
        if (source.holding().closedThrough() < id) {
            return HandoffStep.DROP;
        }
        if (destination.holding().sealedFor() == id) {
            return HandoffStep.OPEN;
        }
        return source.awaitsPurge() ? HandoffStep.PURGE : HandoffStep.FINISH;
    }

    private static HandoffStep cleanUp(long id, SourceView source, DestinationView destination) {
        if (source.holding().closedThrough() < id) {
            return HandoffStep.CLEAN_SOURCE;
        }
        return destination.holding().closedThrough() < id ? HandoffStep.CLEAN_DESTINATION : HandoffStep.FINISH;
    }
}
