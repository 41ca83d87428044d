package io.grape.simulation.node;

import io.grape.shards.migration.HandoffGuards;
import io.grape.shards.migration.MigrationRecord;

/** Variants of the migration guards, each with one guard disabled. */
final class HandoffGuardsWithout {
    /** An abort may follow a commit. */
    static final HandoffGuards COMMIT_FOR_EVER = new HandoffGuards() {
        @Override
        public boolean mayAbort(MigrationRecord migration) {
            return true;
        }
    };

    /** A commit may follow an abort. */
    static final HandoffGuards ABORT_FOR_EVER = new HandoffGuards() {
        @Override
        public boolean mayCommit(MigrationRecord migration) {
            return migration.state() == MigrationRecord.State.READY
                    || migration.state() == MigrationRecord.State.ABORTED;
        }
    };

    /** Chunks need not be contiguous. */
    static final HandoffGuards CONTIGUOUS_CHUNKS = new HandoffGuards() {
        @Override
        public boolean mayStage(long stagedIndex, long from) {
            return true;
        }
    };

    /** A closed migration may start again. */
    static final HandoffGuards MEMORY_OF_THE_CLOSED = new HandoffGuards() {
        @Override
        public boolean isLive(long migrationId, long closedThrough) {
            return true;
        }
    };

    private HandoffGuardsWithout() {}
}
