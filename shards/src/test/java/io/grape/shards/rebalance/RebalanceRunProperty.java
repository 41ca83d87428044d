package io.grape.shards.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.planner.MoveReason;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks that a rebalance run terminates despite restarts, lost proposals and aborted migrations. */
class RebalanceRunProperty {
    private static final int SHARDS = 64;

    private static ShardTable table(Random random, int groups) {
        short[] owners = new short[SHARDS];
        long[] epochs = new long[SHARDS];
        List<ShardGroup> all = new ArrayList<>();
        for (int group = 1; group <= groups; group++) {
            all.add(new ShardGroup(group, ShardGroup.NO_LEADER, List.of(0)));
        }
        for (int shard = 0; shard < SHARDS; shard++) {
            // Assign most shards to the first group.
            owners[shard] = (short) (random.nextInt(4) == 0 ? 1 + random.nextInt(groups) : 1);
            epochs[shard] = 1;
        }
        return new ShardTable(1, owners, epochs, all);
    }

    @SeededTest(cases = 200)
    void everyMoveIsDoneOrGivenUpAndNeverTooManyGoOnAtATime(
            @Range(min = 2, max = 7) int groups, long seed) {
        Random random = new Random(seed);
        ShardTable table = table(random, groups);
        List<Integer> ids = new ArrayList<>();
        for (int group = 1; group <= groups; group++) {
            ids.add(group);
        }
        MigrationTable migrations = new MigrationTable();
        GroupPlan plan = GroupPlan.of(table, ids, migrations.all(), UnitStats.unknown(SHARDS), PlannerLimits.DEFAULT);
        assertThat(plan.plan().replicas().after())
                .isLessThanOrEqualTo(plan.plan().replicas().before());
        RebalanceState state = new RebalanceState();
        assertThat(state.begin(1, plan.moves())).isEqualTo(!plan.moves().isEmpty());
        int atATime = PlannerLimits.DEFAULT.maxMoving(SHARDS);
        boolean anyAborted = false;
        for (int step = 0; step < 10_000 && state.run().isRunning(); step++) {
            state = throughItsBytes(state);
            RunProgress progress = RunProgress.of(state.run(), table, migrations.all(), atATime, random.nextInt(5) > 0);
            assertThat(progress.live() + progress.next().size()).isLessThanOrEqualTo(atATime);
            for (RunMove move : progress.next()) {
                if (random.nextBoolean()) {
                    assertThat(migrations.start(table, move.shard(), move.from(), move.to(), move.migrationId()))
                            .isTrue();
                }
            }
            for (MigrationTable.Entry entry : migrations.live()) {
                long id = entry.migration().migrationId();
                switch (random.nextInt(6)) {
                    case 0 -> migrations.ready(entry.shard(), id);
                    case 1 -> table = migrations.commit(table, entry.shard(), id);
                    case 2 -> anyAborted |= random.nextInt(5) == 0 && migrations.abort(entry.shard(), id);
                    default -> migrations.finish(entry.shard(), id);
                }
            }
            if (progress.isOver()) {
                assertThat(state.end(1)).isTrue();
            }
        }
        assertThat(state.run().isRunning()).isFalse();
        if (!anyAborted && !plan.moves().isEmpty()) {
            GroupPlan again =
                    GroupPlan.of(table, ids, migrations.all(), UnitStats.unknown(SHARDS), PlannerLimits.DEFAULT);
            assertThat(again.moves()).isEmpty();
            assertThat(again.deviation()).isEqualTo(plan.plan().replicas().after());
        }
    }

    private static RebalanceState throughItsBytes(RebalanceState state) {
        byte[] bytes = state.encode();
        RebalanceState read = new RebalanceState();
        read.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        assertThat(read.run()).isEqualTo(state.run());
        assertThat(read.encode()).isEqualTo(bytes);
        return read;
    }

    @SeededTest(cases = 50)
    void aPausedPlanBeginsNothingAndOneThatIsNotTheNextChangesNothing(long seed) {
        ShardTable table = table(new Random(seed), 2);
        RebalanceState state = new RebalanceState();
        List<RunMove> moves = List.of(new RunMove(0, table.groupOf(0), 3 - table.groupOf(0), MoveReason.COUNT, 7, 1));
        assertThat(state.begin(2, moves)).isFalse();
        assertThat(state.end(0)).isFalse();
        state.pause(true);
        assertThat(state.begin(1, moves)).isTrue();
        assertThat(state.begin(2, moves)).isFalse();
        assertThat(RunProgress.of(state.run(), table, List.of(), 5, true).next())
                .isEmpty();
        state.pause(false);
        assertThat(RunProgress.of(state.run(), table, List.of(), 5, true).next())
                .isEqualTo(moves);
        assertThat(RunProgress.of(state.run(), table, List.of(), 5, false).next())
                .isEmpty();
        assertThat(RunProgress.of(state.run(), table, List.of(), 5, true).count(MoveState.WAITS))
                .isEqualTo(1);
        ShardTable elsewhere = table.withOwner(0, 3 - table.groupOf(0));
        assertThat(RunProgress.of(state.run(), elsewhere, List.of(), 5, true).states())
                .containsExactly(MoveState.GIVEN_UP);
    }

    /** Such a move can never complete and would block all later runs. */
    @Test
    void aMoveToAGroupThatHasLeftTheTableIsGivenUp() {
        ShardTable one = table(new Random(1), 1);
        ShardTable two = one.withGroups(table(new Random(1), 2).groups());
        RebalanceState state = new RebalanceState();
        state.begin(1, List.of(new RunMove(0, 1, 2, MoveReason.COUNT, 7, 1)));
        assertThat(RunProgress.of(state.run(), two, List.of(), 5, false).states())
                .as("while a group is under-replicated")
                .containsExactly(MoveState.WAITS);
        RunProgress parked = RunProgress.of(state.run(), two.withGroups(one.groups()), List.of(), 5, true);
        assertThat(parked.states()).containsExactly(MoveState.GIVEN_UP);
        assertThat(parked.next()).isEmpty();
        assertThat(parked.isOver()).isTrue();
    }

    /** The shard would have to migrate again immediately, which delays the drain. */
    @Test
    void aMoveToAGroupThatRetiresIsGivenUpUnlessItHasBegun() {
        ShardTable table =
                table(new Random(1), 1).withGroups(table(new Random(1), 2).groups());
        RebalanceState state = new RebalanceState();
        state.begin(
                1, List.of(new RunMove(0, 1, 2, MoveReason.COUNT, 7, 1), new RunMove(1, 1, 2, MoveReason.COUNT, 7, 1)));
        MigrationTable migrations = new MigrationTable();
        migrations.start(table, 0, 1, 2, 1);
        RunProgress.Together most = new RunProgress.Together(5, 100);
        assertThat(RunProgress.of(state.run(), table, List.of(1), migrations.all(), most, true)
                        .states())
                .containsExactly(MoveState.MOVES, MoveState.GIVEN_UP);
    }

    /** The limit exists because the destination stages incomplete copies on the heap. */
    @Test
    void largeShardsGoOneAfterTheOtherHoweverManyMayMove() {
        ShardTable table =
                table(new Random(1), 1).withGroups(table(new Random(1), 2).groups());
        RebalanceState state = new RebalanceState();
        List<RunMove> moves = List.of(
                new RunMove(0, 1, 2, MoveReason.COUNT, 300, 1),
                new RunMove(1, 1, 2, MoveReason.COUNT, 40, 1),
                new RunMove(2, 1, 2, MoveReason.COUNT, 70, 1),
                new RunMove(3, 1, 2, MoveReason.COUNT, 50, 1));
        state.begin(1, moves);
        RunProgress.Together most = new RunProgress.Together(64, 100);
        MigrationTable migrations = new MigrationTable();
        assertThat(RunProgress.of(state.run(), table, List.of(1, 2), migrations.all(), most, true)
                        .next())
                .as("an oversized shard migrates alone")
                .containsExactly(moves.get(0));
        migrations.start(table, 0, 1, 2, 1);
        assertThat(RunProgress.of(state.run(), table, List.of(1, 2), migrations.all(), most, true)
                        .next())
                .isEmpty();
        migrations.abort(0, 1);
        migrations.finish(0, 1);
        assertThat(RunProgress.of(state.run(), table, List.of(1, 2), migrations.all(), most, true)
                        .next())
                .containsExactly(moves.get(1), moves.get(3));
    }

    @SeededTest(cases = 20)
    void numbersAndNamesGoTogether(@Range(min = 0, max = 3) int number) {
        assertThat(RebalanceState.numberOf(RebalanceState.reasonOf(number))).isEqualTo(number);
        assertThat(MoveState.of(number).number()).isEqualTo(number);
        assertThat(MoveState.of(number + 4)).isEqualTo(MoveState.GIVEN_UP);
        assertThat(RebalanceState.reasonOf(number + 4)).isEqualTo(MoveReason.LOAD);
    }
}
