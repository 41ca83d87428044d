package io.grape.simulation.node;

import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationRecord;

/** Variants of the migration guards, each with one guard disabled. */
final class WeakenedMigrationGuards {
    /** An abort may follow a commit. */
    static final MigrationGuards ALLOW_ABORT_AFTER_COMMIT = new MigrationGuards() {
        @Override
        public boolean mayAbort(MigrationRecord migration) {
            return true;
        }
    };

    /** A commit may follow an abort. */
    static final MigrationGuards ALLOW_COMMIT_AFTER_ABORT = new MigrationGuards() {
        @Override
        public boolean mayCommit(MigrationRecord migration) {
            return migration.state() == MigrationRecord.State.READY
                    || migration.state() == MigrationRecord.State.ABORTED;
        }
    };

    /** Chunks need not be contiguous. */
    static final MigrationGuards ALLOW_CHUNK_GAPS = new MigrationGuards() {
        @Override
        public boolean mayStage(long stagedIndex, long from) {
            return true;
        }
    };

    /** A closed migration may start again. */
    static final MigrationGuards ALLOW_CLOSED_MIGRATIONS = new MigrationGuards() {
        @Override
        public boolean isActive(long migrationId, long closedThrough) {
            return true;
        }
    };

    private WeakenedMigrationGuards() {}
}
