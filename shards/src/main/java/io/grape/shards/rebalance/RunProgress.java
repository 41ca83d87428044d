package io.grape.shards.rebalance;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationRecord.State;
import io.grape.shards.migration.MigrationTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How far a plan is, and what to begin next: a function of what group 0 has applied, so that whoever leads it goes on.
 *
 * @param states of the moves, in their order
 * @param next   moves to begin now
 * @param live   migrations that go on, of this plan or not
 */
public record RunProgress(List<MoveState> states, List<RunMove> next, int live) {
    /** Copies the lists. */
    public RunProgress {
        states = List.copyOf(states);
        next = List.copyOf(next);
    }

    /** As given, for shards of any size, and where every group of the table may own shards. */
    public static RunProgress of(
            RebalanceRun run, ShardTable table, List<MigrationTable.Entry> migrations, int atATime, boolean mayBegin) {
        List<Integer> owners = table.groups().stream().map(ShardGroup::groupId).toList();
        return of(run, table, owners, migrations, new Together(atATime, Long.MAX_VALUE), mayBegin);
    }

    /**
     * What may be on its way at a time.
     *
     * @param shards most migrations
     * @param bytes  most of the shards of the plan, as they were counted; one shard may have more
     */
    public record Together(int shards, long bytes) {}

    /**
     * Looks at a plan.
     *
     * @param run        that is being carried out, or was
     * @param table      of group 0
     * @param owners     groups that may own shards: others take none any more
     * @param migrations the last one of each shard
     * @param most       that may go on at a time
     * @param mayBegin   false while a group lacks a replica: what goes on is finished, and nothing begins
     */
    public static RunProgress of(
            RebalanceRun run,
            ShardTable table,
            List<Integer> owners,
            List<MigrationTable.Entry> migrations,
            Together most,
            boolean mayBegin) {
        Set<Integer> takers = Set.copyOf(owners);
        MigrationTable.Entry[] byShard = new MigrationTable.Entry[table.shardCount()];
        int live = 0;
        for (MigrationTable.Entry entry : migrations) {
            byShard[entry.shard()] = entry;
            live += entry.isFinished() ? 0 : 1;
        }
        boolean begins = run.isRunning() && !run.isPaused() && mayBegin;
        List<MoveState> states = new ArrayList<>(run.moves().size());
        long bytes = 0;
        for (RunMove move : run.moves()) {
            MoveState state = stateOf(move, table, takers, byShard[move.shard()]);
            states.add(state);
            bytes += state == MoveState.MOVES ? move.bytes() : 0;
        }
        List<RunMove> next = new ArrayList<>();
        for (int i = 0; i < states.size() && begins && live + next.size() < most.shards(); i++) {
            RunMove move = run.moves().get(i);
            boolean hasRoom = bytes == 0 || bytes + move.bytes() <= most.bytes();
            if (states.get(i) == MoveState.WAITS && hasRoom) {
                next.add(move);
                bytes += move.bytes();
            }
        }
        return new RunProgress(states, next, live);
    }

    private static MoveState stateOf(
            RunMove move, ShardTable table, Set<Integer> takers, MigrationTable.@Nullable Entry last) {
        if (last == null || last.migration().migrationId() < move.migrationId()) {
            // A group that was parked since the plan was made takes nothing, and one that retires would have to hand it
            // on.
            boolean mayMove = table.groupOf(move.shard()) == move.from() && takers.contains(move.to());
            return mayMove ? MoveState.WAITS : MoveState.GIVEN_UP;
        }
        if (last.migration().migrationId() > move.migrationId()) {
            // Somebody moved it since, and knew better.
            return table.groupOf(move.shard()) == move.to() ? MoveState.DONE : MoveState.GIVEN_UP;
        }
        if (!last.isFinished()) {
            return MoveState.MOVES;
        }
        return last.migration().state() == State.COMMITTED ? MoveState.DONE : MoveState.GIVEN_UP;
    }

    /** Returns whether nothing of the plan is left to do. */
    public boolean isOver() {
        return states.stream().noneMatch(state -> state == MoveState.WAITS || state == MoveState.MOVES);
    }

    /** Returns how many moves are in a state. */
    public int count(MoveState state) {
        return (int) states.stream().filter(each -> each == state).count();
    }
}
