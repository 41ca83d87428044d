package io.grape.cluster.migration;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import org.jspecify.annotations.Nullable;

/** Somebody wants a shard handed over, or a hand-off given up: kept by the leader of group 0 until group 0's log says so. */
final class ShardWish {
    /** In place of a destination. */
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
     * Returns the wish, or null while the shard is on its way to another group.
     *
     * @param destination group, or -1 to give up
     * @param last        migration of the shard, or null
     * @param owner       of the shard
     */
    static @Nullable ShardWish of(
            int shard, int destination, MigrationTable.@Nullable Entry last, int owner, ShardMoves.Told told) {
        long lastId = last == null ? 0 : last.migration().migrationId();
        if (last == null || last.isFinished()) {
            // An owner has nothing to wait for, and what is over cannot be given up.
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

    /** Returns whether group 0's log says it, or more. */
    boolean isDone(MigrationTable.@Nullable Entry last) {
        if (last == null) {
            return migrationId == 0;
        }
        boolean isSame = last.migration().migrationId() == migrationId;
        boolean isStarted = last.migration().migrationId() >= migrationId;
        return isGivingUp() ? !isSame || last.migration().isClosed() : isStarted;
    }

    /** Returns whether it is to be proposed now: for the first time, or once more. */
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
