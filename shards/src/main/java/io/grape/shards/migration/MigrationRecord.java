package io.grape.shards.migration;

/**
 * The metadata group's record of a shard migration. The commit is the migration's linearization point.
 *
 * @param migrationId per-shard sequence number starting at 1; a shard has at most one active migration
 * @param source group that the shard moves from
 * @param destination group that the shard moves to
 * @param state current phase
 */
public record MigrationRecord(long migrationId, int source, int destination, State state) {
    /** Phase of a migration. */
    public enum State {
        /** Data is being copied. */
        STARTED,
        /** The destination holds everything up to the sealed index. */
        READY,
        /** Terminal state: the destination owns the shard. */
        COMMITTED,
        /** Terminal state: the source keeps the shard. */
        ABORTED
    }

    /** Creates a record in the {@code STARTED} state. */
    public static MigrationRecord start(long migrationId, int source, int destination) {
        return new MigrationRecord(migrationId, source, destination, State.STARTED);
    }

    /** Transitions from {@code STARTED} to {@code READY}. Returns this record in any other state. */
    public MigrationRecord ready() {
        return state == State.STARTED ? withState(State.READY) : this;
    }

    /** Returns the committed record, or this record if the guards reject the commit. */
    public MigrationRecord commit(MigrationGuards guards) {
        return guards.mayCommit(this) ? withState(State.COMMITTED) : this;
    }

    /** Returns the aborted record, or this record if the guards reject the abort. */
    public MigrationRecord abort(MigrationGuards guards) {
        return guards.mayAbort(this) ? withState(State.ABORTED) : this;
    }

    /** Returns whether the migration has reached a terminal state. */
    public boolean isClosed() {
        return state == State.COMMITTED || state == State.ABORTED;
    }

    private MigrationRecord withState(State next) {
        return new MigrationRecord(migrationId, source, destination, next);
    }
}
