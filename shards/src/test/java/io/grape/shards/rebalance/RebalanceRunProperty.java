package io.grape.shards.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.planner.MoveReason;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a rebalance run terminates despite restarts, lost proposals and aborted migrations. */
class RebalanceRunProperty {
    private static final int SHARDS = 64;

    private static ShardTable skewedTable(Random random, int groups) {
        short[] owners = new short[SHARDS];
        long[] epochs = new long[SHARDS];
        List<ShardGroup> shardGroups = new ArrayList<>();
        for (int group = 1; group <= groups; group++) {
            shardGroups.add(new ShardGroup(group, ShardGroup.NO_LEADER, List.of(0)));
        }
        for (int shard = 0; shard < SHARDS; shard++) {
            // Assign most shards to the first group.
            owners[shard] = (short) (random.nextInt(4) == 0 ? 1 + random.nextInt(groups) : 1);
            epochs[shard] = 1;
        }
        return new ShardTable(1, owners, epochs, shardGroups);
    }

    @SeededTest(cases = 200)
    @Tag("extended")
    void runTerminatesWithinConcurrencyLimit(@Range(min = 2, max = 7) int groups, long seed) {
        Random random = new Random(seed);
        ShardTable table = skewedTable(random, groups);
        List<Integer> ids = new ArrayList<>();
        for (int group = 1; group <= groups; group++) {
            ids.add(group);
        }
        MigrationTable migrations = new MigrationTable(MigrationGuards.ALL);
        ShardRebalancePlan plan =
                ShardRebalancePlan.of(table, ids, migrations.all(), UnitStats.unknown(SHARDS), PlannerLimits.DEFAULT);
        assertThat(plan.plan().replicas().after())
                .isLessThanOrEqualTo(plan.plan().replicas().before());
        RebalanceState state = new RebalanceState();
        assertThat(state.start(1, plan.moves())).isEqualTo(!plan.moves().isEmpty());
        int maxConcurrent = PlannerLimits.DEFAULT.maxConcurrentMoves(SHARDS);
        boolean anyAborted = false;
        for (int step = 0; step < 10_000 && state.currentRun().isRunning(); step++) {
            state = roundTrip(state);
            RebalanceProgress progress =
                    progressOf(state.currentRun(), table, migrations.all(), maxConcurrent, random.nextInt(5) > 0);
            assertThat(progress.activeMigrations() + progress.nextMoves().size())
                    .isLessThanOrEqualTo(maxConcurrent);
            for (RebalanceMove move : progress.nextMoves()) {
                if (random.nextBoolean()) {
                    assertThat(migrations.start(table, move.shard(), move.from(), move.to(), move.migrationId()))
                            .isTrue();
                }
            }
            for (MigrationTable.Entry entry : migrations.active()) {
                long id = entry.migration().migrationId();
                switch (random.nextInt(6)) {
                    case 0 -> migrations.ready(entry.shard(), id);
                    case 1 -> table = migrations.commit(table, entry.shard(), id);
                    case 2 -> anyAborted |= random.nextInt(5) == 0 && migrations.abort(entry.shard(), id);
                    default -> migrations.finish(entry.shard(), id);
                }
            }
            if (progress.isFinished()) {
                assertThat(state.finish(1)).isTrue();
            }
        }
        assertThat(state.currentRun().isRunning()).isFalse();
        if (!anyAborted && !plan.moves().isEmpty()) {
            ShardRebalancePlan secondPlan = ShardRebalancePlan.of(
                    table, ids, migrations.all(), UnitStats.unknown(SHARDS), PlannerLimits.DEFAULT);
            assertThat(secondPlan.moves()).isEmpty();
            assertThat(secondPlan.deviation()).isEqualTo(plan.plan().replicas().after());
        }
    }

    private static RebalanceState roundTrip(RebalanceState state) {
        byte[] bytes = state.encode();
        RebalanceState decoded = new RebalanceState();
        decoded.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        assertThat(decoded.currentRun()).isEqualTo(state.currentRun());
        assertThat(decoded.encode()).isEqualTo(bytes);
        return decoded;
    }

    @SeededTest(cases = 50)
    void pausedRunStartsNoMovesAndOutOfSequenceRunIsIgnored(long seed) {
        ShardTable table = skewedTable(new Random(seed), 2);
        RebalanceState state = new RebalanceState();
        List<RebalanceMove> moves =
                List.of(new RebalanceMove(0, table.groupOf(0), 3 - table.groupOf(0), MoveReason.COUNT, 7, 1));
        assertThat(state.start(2, moves)).isFalse();
        assertThat(state.finish(0)).isFalse();
        state.setPaused(true);
        assertThat(state.start(1, moves)).isTrue();
        assertThat(state.start(2, moves)).isFalse();
        assertThat(progressOf(state.currentRun(), table, List.of(), 5, true).nextMoves())
                .isEmpty();
        state.setPaused(false);
        assertThat(progressOf(state.currentRun(), table, List.of(), 5, true).nextMoves())
                .isEqualTo(moves);
        assertThat(progressOf(state.currentRun(), table, List.of(), 5, false).nextMoves())
                .isEmpty();
        assertThat(progressOf(state.currentRun(), table, List.of(), 5, true).count(MoveState.PENDING))
                .isEqualTo(1);
        ShardTable reassigned = table.withOwner(0, 3 - table.groupOf(0));
        assertThat(progressOf(state.currentRun(), reassigned, List.of(), 5, true)
                        .states())
                .containsExactly(MoveState.ABORTED);
    }

    /** Such a move can never complete and would block all later runs. */
    @Test
    void moveToRemovedGroupIsAborted() {
        ShardTable oneGroup = skewedTable(new Random(1), 1);
        ShardTable twoGroups = oneGroup.withGroups(skewedTable(new Random(1), 2).groups());
        RebalanceState state = new RebalanceState();
        state.start(1, List.of(new RebalanceMove(0, 1, 2, MoveReason.COUNT, 7, 1)));
        assertThat(progressOf(state.currentRun(), twoGroups, List.of(), 5, false)
                        .states())
                .as("while a group is under-replicated")
                .containsExactly(MoveState.PENDING);
        RebalanceProgress parked =
                progressOf(state.currentRun(), twoGroups.withGroups(oneGroup.groups()), List.of(), 5, true);
        assertThat(parked.states()).containsExactly(MoveState.ABORTED);
        assertThat(parked.nextMoves()).isEmpty();
        assertThat(parked.isFinished()).isTrue();
    }

    /** The shard would have to migrate again immediately, which delays the drain. */
    @Test
    void moveToRetiringGroupIsAbortedUnlessStarted() {
        ShardTable table = skewedTable(new Random(1), 1)
                .withGroups(skewedTable(new Random(1), 2).groups());
        RebalanceState state = new RebalanceState();
        state.start(
                1,
                List.of(
                        new RebalanceMove(0, 1, 2, MoveReason.COUNT, 7, 1),
                        new RebalanceMove(1, 1, 2, MoveReason.COUNT, 7, 1)));
        MigrationTable migrations = new MigrationTable(MigrationGuards.ALL);
        migrations.start(table, 0, 1, 2, 1);
        RebalanceProgress.ConcurrencyLimits limits = new RebalanceProgress.ConcurrencyLimits(5, 100);
        assertThat(RebalanceProgress.of(state.currentRun(), table, List.of(1), migrations.all(), limits, true)
                        .states())
                .containsExactly(MoveState.RUNNING, MoveState.ABORTED);
    }

    /** The limit exists because the destination stages incomplete copies on the heap. */
    @Test
    void byteLimitRestrictsConcurrentMoves() {
        ShardTable table = skewedTable(new Random(1), 1)
                .withGroups(skewedTable(new Random(1), 2).groups());
        RebalanceState state = new RebalanceState();
        List<RebalanceMove> moves = List.of(
                new RebalanceMove(0, 1, 2, MoveReason.COUNT, 300, 1),
                new RebalanceMove(1, 1, 2, MoveReason.COUNT, 40, 1),
                new RebalanceMove(2, 1, 2, MoveReason.COUNT, 70, 1),
                new RebalanceMove(3, 1, 2, MoveReason.COUNT, 50, 1));
        state.start(1, moves);
        RebalanceProgress.ConcurrencyLimits limits = new RebalanceProgress.ConcurrencyLimits(64, 100);
        MigrationTable migrations = new MigrationTable(MigrationGuards.ALL);
        assertThat(RebalanceProgress.of(state.currentRun(), table, List.of(1, 2), migrations.all(), limits, true)
                        .nextMoves())
                .as("an oversized shard migrates alone")
                .containsExactly(moves.get(0));
        migrations.start(table, 0, 1, 2, 1);
        assertThat(RebalanceProgress.of(state.currentRun(), table, List.of(1, 2), migrations.all(), limits, true)
                        .nextMoves())
                .isEmpty();
        migrations.abort(0, 1);
        migrations.finish(0, 1);
        assertThat(RebalanceProgress.of(state.currentRun(), table, List.of(1, 2), migrations.all(), limits, true)
                        .nextMoves())
                .containsExactly(moves.get(1), moves.get(3));
    }

    @SeededTest(cases = 20)
    void codesRoundTripAndUnknownCodesUseFallback(@Range(min = 0, max = 3) int code) {
        assertThat(RebalanceState.codeOf(RebalanceState.reasonOf(code))).isEqualTo(code);
        assertThat(MoveState.of(code).code()).isEqualTo(code);
        assertThat(MoveState.of(code + 4)).isEqualTo(MoveState.ABORTED);
        assertThat(RebalanceState.reasonOf(code + 4)).isEqualTo(MoveReason.LOAD);
    }

    /** Computes progress with no byte limit and with every group in the table eligible to own shards. */
    private static RebalanceProgress progressOf(
            RebalanceRun run,
            ShardTable table,
            List<MigrationTable.Entry> migrations,
            int maxConcurrent,
            boolean canStart) {
        List<Integer> owners = table.groups().stream().map(ShardGroup::groupId).toList();
        return RebalanceProgress.of(
                run,
                table,
                owners,
                migrations,
                new RebalanceProgress.ConcurrencyLimits(maxConcurrent, Long.MAX_VALUE),
                canStart);
    }
}
