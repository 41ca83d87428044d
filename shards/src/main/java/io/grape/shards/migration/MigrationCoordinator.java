package io.grape.shards.migration;

import io.grape.shards.migration.DestinationView.Verification;

/**
 * Derives the next step of a shard migration from durable state.
 *
 * <p>The metadata group's leader reads the state of the metadata, source and destination groups, proposes the step
 * returned here, and repeats. The coordinator is stateless, so it can crash between any two steps. Concurrent
 * coordinators are also safe: each group revalidates a command when applying it and ignores stale ones (see
 * {@link ShardOwnershipState} and {@link MigrationTable}).
 *
 * <p>Thread-safe.
 */
public final class MigrationCoordinator {
    private MigrationCoordinator() {}

    /**
     * Returns the next step of a migration.
     *
     * @param entry the migration as committed by the metadata group
     * @param source applied state of the source group
     * @param destination applied state of the destination group
     * @param limits thresholds for sealing and aborting
     * @param abortRequested whether an operator, a timeout or the planner requested an abort; ignored once the
     *     migration has committed
     */
    public static MigrationStep next(
            MigrationTable.Entry entry,
            SourceView source,
            DestinationView destination,
            MigrationLimits limits,
            boolean abortRequested) {
        if (entry.isFinished()) {
            return MigrationStep.NONE;
        }
        long id = entry.migration().migrationId();
        return switch (entry.migration().state()) {
            case STARTED -> abortRequested ? MigrationStep.ABORT : nextCopyStep(id, source, destination, limits);
            case READY -> abortRequested ? MigrationStep.ABORT : MigrationStep.COMMIT;
            case COMMITTED -> nextCutoverStep(id, source, destination);
            case ABORTED -> nextCleanupStep(id, source, destination);
        };
    }

    private static MigrationStep nextCopyStep(
            long id, SourceView source, DestinationView destination, MigrationLimits limits) {
        ShardOwnershipState sourceState = source.ownership();
        ShardOwnershipState destinationState = destination.ownership();
        if (destinationState.staging() != id) {
            // The import can never start if the destination owns the shard or has closed this or a later migration.
            boolean cannotStart = destinationState.owner() || destinationState.closedThrough() >= id;
            return cannotStart ? MigrationStep.ABORT : MigrationStep.IMPORT_BEGIN;
        }
        if (sourceState.exporting() != id) {
            boolean cannotStart = !sourceState.owner() || sourceState.closedThrough() >= id;
            return cannotStart ? MigrationStep.ABORT : MigrationStep.EXPORT_BEGIN;
        }
        if (destination.verification() == Verification.DIFFERENT) {
            return MigrationStep.ABORT;
        }
        if (sourceState.sealedFor() == id) {
            if (destinationState.stagedIndex() < sourceState.sealedIndex()) {
                return MigrationStep.COPY;
            }
            return destination.verification() == Verification.EQUAL ? MigrationStep.READY : MigrationStep.VERIFY;
        }
        return nextStepBeforeSeal(destination, limits);
    }

    private static MigrationStep nextStepBeforeSeal(DestinationView destination, MigrationLimits limits) {
        if (destination.rounds() == 0) {
            return MigrationStep.COPY;
        }
        // The first round copies the whole shard, so only later rounds reflect the write rate.
        boolean isCaughtUp = destination.lastRoundRows() <= limits.sealBelowRows();
        // If the rounds do not converge, the source slows its writers, and rejects the seal until the remainder is
        // small.
        return isCaughtUp || destination.rounds() >= limits.maxRounds() ? MigrationStep.SEAL : MigrationStep.COPY;
    }

    private static MigrationStep nextCutoverStep(long id, SourceView source, DestinationView destination) {
        if (destination.ownership().closedThrough() < id) {
            return MigrationStep.OWN;
        }
        if (destination.verification() == Verification.PENDING) {
            // The destination is already migrating the shard again, so the local metadata replica is stale.
            return MigrationStep.NONE;
        }
        if (destination.verification() == Verification.DIFFERENT) {
            return MigrationStep.ALARM;
        }
        if (source.ownership().closedThrough() < id) {
            return MigrationStep.DROP;
        }
        if (destination.ownership().sealedFor() == id) {
            return MigrationStep.OPEN;
        }
        return source.isPurgePending() ? MigrationStep.PURGE : MigrationStep.FINISH;
    }

    private static MigrationStep nextCleanupStep(long id, SourceView source, DestinationView destination) {
        if (source.ownership().closedThrough() < id) {
            return MigrationStep.CLEAN_SOURCE;
        }
        if (destination.ownership().closedThrough() < id) {
            return MigrationStep.CLEAN_DESTINATION;
        }
        return destination.progress().isPurgePending() ? MigrationStep.PURGE_DESTINATION : MigrationStep.FINISH;
    }
}
