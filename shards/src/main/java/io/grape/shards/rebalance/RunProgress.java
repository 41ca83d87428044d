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
 * Progress of a rebalance run and the moves to start next. Derived entirely from the metadata group's applied state,
 * so a new leader can resume the run.
 *
 * @param states state of each move, in plan order
 * @param next moves to start now
 * @param live number of unfinished migrations, including those outside this run
 */
public record RunProgress(List<MoveState> states, List<RunMove> next, int live) {
    /** Makes defensive copies of the lists. */
    public RunProgress {
        states = List.copyOf(states);
        next = List.copyOf(next);
    }

    /** Computes progress with no byte limit and with every group in the table eligible to own shards. */
    public static RunProgress of(
            RebalanceRun run, ShardTable table, List<MigrationTable.Entry> migrations, int atATime, boolean mayBegin) {
        List<Integer> owners = table.groups().stream().map(ShardGroup::groupId).toList();
        return of(run, table, owners, migrations, new Together(atATime, Long.MAX_VALUE), mayBegin);
    }

    /**
     * Limits on concurrent migrations.
     *
     * @param shards maximum number of migrations
     * @param bytes maximum total size of the run's migrating shards; a single shard may exceed it
     */
    public record Together(int shards, long bytes) {}

    /**
     * Computes the progress of a run.
     *
     * @param run current or most recent run
     * @param table current shard table
     * @param owners groups eligible to receive shards
     * @param migrations latest migration of each shard
     * @param most limits on concurrent migrations
     * @param mayBegin false while a group is under-replicated; active migrations continue but no new ones start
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
            // Drop the move if the shard changed owner, or the destination has since been parked or is retiring.
            boolean mayMove = table.groupOf(move.shard()) == move.from() && takers.contains(move.to());
            return mayMove ? MoveState.WAITS : MoveState.GIVEN_UP;
        }
        if (last.migration().migrationId() > move.migrationId()) {
            // A later migration has superseded this move.
            return table.groupOf(move.shard()) == move.to() ? MoveState.DONE : MoveState.GIVEN_UP;
        }
        if (!last.isFinished()) {
            return MoveState.MOVES;
        }
        return last.migration().state() == State.COMMITTED ? MoveState.DONE : MoveState.GIVEN_UP;
    }

    /** Returns whether every move has completed or been aborted. */
    public boolean isOver() {
        return states.stream().noneMatch(state -> state == MoveState.WAITS || state == MoveState.MOVES);
    }

    /** Returns how many moves are in a state. */
    public int count(MoveState state) {
        return (int) states.stream().filter(each -> each == state).count();
    }
}
