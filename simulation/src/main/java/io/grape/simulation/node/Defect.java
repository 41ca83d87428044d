package io.grape.simulation.node;

import io.grape.shards.migration.MigrationGuards;

/** Deliberate bugs that can be enabled in simulated nodes to verify that the checkers detect them. */
public enum Defect {
    /** Unmodified production behaviour. */
    NONE,
    /** Written data is reported as durable before it is synced. */
    SYNC_REPORTED_EARLY,
    /** The disk acknowledges syncs without persisting data. */
    DISK_IGNORES_SYNC,
    /** A retried write is applied again. */
    NO_DEDUPLICATION,
    /** The leader acknowledges a write on receipt, before it commits. */
    REPLY_BEFORE_COMMIT,
    /** Any node serves linearizable reads from its local state. */
    STALE_READS,
    /** A follower serves a linearizable read once the leader responds, without waiting for the read index. */
    FOLLOWER_IGNORES_READ_INDEX,
    /** A replica skips one entry in a hundred. */
    SKIPPED_APPLY,
    /** An update that is resent to a new leader is applied again. */
    UPDATE_REPEATED_BY_NEW_LEADER,
    /** A group applies an update to all its shards, so a part that is rerouted after a migration reaches some twice. */
    UPDATE_IGNORES_SHARDS,
    /** The leader omits the increments of an update that is resent after an attempt without a reply. */
    RESEND_LOSES_INCREMENT,
    /** Some updates of two operations end after the first, as if they had been divided. */
    UPDATE_CUT_SHORT,
    /** Apply ignores the points that have changed since the leader found the candidates of an update. */
    STALE_CANDIDATES,
    /** A drop removes its collection at once. */
    DROP_IGNORES_RETENTION,
    /** A group loses one point of a collection when it learns of its drop. */
    DROP_LOSES_POINT,
    /** Expiry deletes the points that the leader found, even if they have been renewed since. */
    EXPIRY_IGNORES_RENEWAL,
    /** A node takes its own wall clock for that of every peer. */
    OWN_CLOCK_DECIDES,
    /** No node finds its peers faster than itself. */
    SLOW_LEADER_STAYS,
    /** Disables guard 1: a sealed source resumes writes on its own, as if after a timeout. */
    UNSEALS_BY_TIMER,
    /** Disables guard 2: the destination is reported ready before its copy is complete. */
    READY_TOO_EARLY,
    /** Disables guard 3: the destination takes ownership before the commit. */
    OWNS_BEFORE_COMMIT,
    /** Disables guard 4: a committed migration can be aborted. */
    ABORT_UNDOES_COMMIT,
    /** Disables guard 4 in the other direction: an aborted migration can be committed. */
    COMMIT_UNDOES_ABORT,
    /** Drops one in three migration chunks until the cluster is healed. Correct nodes tolerate this. */
    LOST_CHUNKS,
    /** Disables guard 5: chunks are dropped as in {@link #LOST_CHUNKS}, and non-contiguous chunks are accepted. */
    CHUNKS_WITH_GAPS,
    /** Disables guard 6: commands of closed migrations are accepted. */
    FORGETS_CLOSED_MIGRATIONS,
    /** Disables guard 7: the destination accepts writes while the source still serves reads. */
    OPENS_TOO_EARLY;

    /** Returns the apply-time migration guards to use with this defect. */
    MigrationGuards guards() {
        return switch (this) {
            case ABORT_UNDOES_COMMIT -> WeakenedMigrationGuards.ALLOW_ABORT_AFTER_COMMIT;
            case COMMIT_UNDOES_ABORT -> WeakenedMigrationGuards.ALLOW_COMMIT_AFTER_ABORT;
            case CHUNKS_WITH_GAPS -> WeakenedMigrationGuards.ALLOW_CHUNK_GAPS;
            case FORGETS_CLOSED_MIGRATIONS -> WeakenedMigrationGuards.ALLOW_CLOSED_MIGRATIONS;
            default -> MigrationGuards.ALL;
        };
    }

    /** Returns whether migration chunks are dropped. */
    boolean losesChunks() {
        return this == LOST_CHUNKS || this == CHUNKS_WITH_GAPS;
    }

    /** Returns whether nodes propose migration steps before their preconditions hold. */
    boolean proposesPrematureSteps() {
        return this == UNSEALS_BY_TIMER
                || this == READY_TOO_EARLY
                || this == OWNS_BEFORE_COMMIT
                || this == OPENS_TOO_EARLY;
    }
}
