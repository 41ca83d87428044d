package io.grape.cluster.migration;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request to start or abort a shard migration, held by the metadata leader until it is applied. */
record PendingMigrationRequest(int shard, int source, int destination, long migrationId, Consumer<ErrorCode> callback) {
    /** The destination value that requests an abort. */
    static final int ABORT = -1;

    /**
     * Creates a request, or returns null if it conflicts with an unfinished migration of the shard.
     *
     * @param destination the destination group, or -1 to abort
     * @param last the shard's latest migration, or null
     * @param owner the group that owns the shard
     */
    static @Nullable PendingMigrationRequest of(
            int shard, int destination, MigrationTable.@Nullable Entry last, int owner, Consumer<ErrorCode> callback) {
        long lastId = last == null ? 0 : last.migration().migrationId();
        if (last == null || last.isFinished()) {
            // The request is a no-op if there is nothing to abort or the destination already owns the shard.
            boolean isNoOp = destination == ABORT || owner == destination;
            return new PendingMigrationRequest(shard, owner, destination, isNoOp ? 0 : lastId + 1, callback);
        }
        if (destination == ABORT) {
            return new PendingMigrationRequest(shard, owner, ABORT, lastId, callback);
        }
        boolean isInProgress = last.migration().destination() == destination
                && last.migration().state() != MigrationRecord.State.ABORTED;
        return isInProgress ? new PendingMigrationRequest(shard, owner, destination, lastId, callback) : null;
    }

    boolean isAbort() {
        return destination == ABORT;
    }

    /** Returns whether the metadata state reflects this request or has moved past it. */
    boolean isApplied(MigrationTable.@Nullable Entry last) {
        if (last == null) {
            return migrationId == 0;
        }
        boolean isSame = last.migration().migrationId() == migrationId;
        boolean isStarted = last.migration().migrationId() >= migrationId;
        return isAbort() ? !isSame || last.migration().isClosed() : isStarted;
    }

    /** Returns the result of an applied request. An abort fails unless the latest migration was aborted. */
    ErrorCode outcome(MigrationTable.@Nullable Entry last) {
        boolean isAborted = last != null && last.migration().state() == MigrationRecord.State.ABORTED;
        return isAbort() && !isAborted ? ErrorCode.INVALID_CONFIGURATION : ErrorCode.OK;
    }
}
