package io.grape.shards.migration;

/**
 * The seven safety conditions of the shard migration protocol. With all of them, the model checker finds no
 * violation. Without any one, it finds dual ownership, lost writes or stale reads.
 *
 * <p>This is an interface so that tests can disable individual guards. Production code uses {@link #ALL}.
 */
public interface MigrationGuards {
    /** Enables all guards. */
    MigrationGuards ALL = new MigrationGuards() {};

    /** Guard 1: a source is unsealed only after the metadata group commits the abort, never on a timeout. */
    default boolean mayUnseal(boolean migrationAborted) {
        return migrationAborted;
    }

    /** Guard 2: the destination is ready only when its staged index equals the source's sealed index. */
    default boolean isReady(long stagedIndex, long sealedIndex) {
        return sealedIndex != ShardOwnershipState.NOT_SEALED && stagedIndex == sealedIndex;
    }

    /** Guard 3: the destination takes ownership only after the metadata group commits the migration. */
    default boolean mayOwn(boolean migrationCommitted) {
        return migrationCommitted;
    }

    /** Guard 4a: only a ready migration can commit, so an aborted one never does. */
    default boolean mayCommit(MigrationRecord migration) {
        return migration.state() == MigrationRecord.State.READY;
    }

    /** Guard 4b: a committed migration cannot be aborted. */
    default boolean mayAbort(MigrationRecord migration) {
        return !migration.isClosed();
    }

    /** Guard 5: chunks and deltas are applied contiguously. */
    default boolean mayStage(long stagedIndex, long fromIndex) {
        return fromIndex == stagedIndex;
    }

    /** Guard 6: a group ignores messages for migrations that it has closed. */
    default boolean isActive(long migrationId, long closedThrough) {
        return migrationId > closedThrough;
    }

    /**
     * Guard 7: the destination accepts writes only after the source stops serving reads. Until then both have
     * identical rows.
     */
    default boolean mayOpen(boolean sourceReleased) {
        return sourceReleased;
    }
}
