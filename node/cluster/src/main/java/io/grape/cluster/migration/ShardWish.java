package io.grape.cluster.migration;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import org.jspecify.annotations.Nullable;

/** A request to start or abort a shard migration, held by the metadata leader until it is applied. */
final class ShardWish {
    /** The destination value that requests an abort. */
    static final int GIVE_UP = -1;

    private final int shard;
    private final int source;
    private final int destination;
    private final long migrationId;
    private final ShardMoves.Told told;
    private boolean wasProposed;
    private long proposedNs;

    private ShardWish(int shard, int source, int destination, long migrationId, ShardMoves.Told told) {
        this.shard = shard;
        this.source = source;
        this.destination = destination;
        this.migrationId = migrationId;
        this.told = told;
    }

    /**
     * Creates a request, or returns null if it conflicts with an unfinished migration of the shard.
     *
     * @param destination the destination group, or -1 to abort
     * @param last the shard's latest migration, or null
     * @param owner the group that owns the shard
     */
    static @Nullable ShardWish of(
            int shard, int destination, MigrationTable.@Nullable Entry last, int owner, ShardMoves.Told told) {
        long lastId = last == null ? 0 : last.migration().migrationId();
        if (last == null || last.isFinished()) {
            // The request is a no-op if there is nothing to abort or the destination already owns the shard.
            boolean isNothing = destination == GIVE_UP || owner == destination;
            return new ShardWish(shard, owner, destination, isNothing ? 0 : lastId + 1, told);
        }
        if (destination == GIVE_UP) {
            return new ShardWish(shard, owner, GIVE_UP, lastId, told);
        }
        boolean isOnItsWay = last.migration().destination() == destination
                && last.migration().state() != MigrationRecord.State.ABORTED;
        return isOnItsWay ? new ShardWish(shard, owner, destination, lastId, told) : null;
    }

    int shard() {
        return shard;
    }

    int source() {
        return source;
    }

    int destination() {
        return destination;
    }

    long migrationId() {
        return migrationId;
    }

    boolean isGivingUp() {
        return destination == GIVE_UP;
    }

    /** Returns whether the metadata state reflects this request or has moved past it. */
    boolean isDone(MigrationTable.@Nullable Entry last) {
        if (last == null) {
            return migrationId == 0;
        }
        boolean isSame = last.migration().migrationId() == migrationId;
        boolean isStarted = last.migration().migrationId() >= migrationId;
        return isGivingUp() ? !isSame || last.migration().isClosed() : isStarted;
    }

    /** Returns whether a first attempt or a retry is due, and if so records the attempt. */
    boolean isDue(long nowNs, long againNs) {
        boolean isDue = !wasProposed || nowNs - proposedNs >= againNs;
        if (isDue) {
            wasProposed = true;
            proposedNs = nowNs;
        }
        return isDue;
    }

    void told(ErrorCode code) {
        told.said(code);
    }
}
