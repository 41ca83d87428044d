package io.grape.shards.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.MigrationModel.ModelState;
import io.grape.shards.migration.MigrationRecord.State;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Exhaustively checks two migrations of one shard with three writes, with all guards enabled and with each one
 * disabled.
 */
class MigrationModelCheckTest {
    private static final int MAX_STATES = 2_000_000;
    private static final String TWO_OWNERS = "two groups accept writes";
    private static final String LOST_WRITES = "acknowledged writes were lost";
    private static final String STALE_READS = "a group serves stale reads";

    @Test
    void allReachableStatesAreSafeWithAllGuards() {
        SearchResult result = search(MigrationGuards.ALL, state -> {
            String violation = MigrationModel.findViolation(state);
            return violation != null ? violation : MigrationModel.findStaleRead(state);
        });
        assertThat(result.violation()).isEmpty();
        assertThat(result.states()).isBetween(1_000, MAX_STATES - 1);
        assertThat(result.roundTripReached())
                .as("some execution migrates the shard and migrates it back")
                .isTrue();
    }

    /** Liveness: a migration can be finished regardless of where it was interrupted. */
    @Test
    void quiescentStateIsReachableFromEveryState() {
        MigrationModel model = new MigrationModel(MigrationGuards.ALL);
        Map<ModelState, Set<ModelState>> predecessors = new HashMap<>();
        ArrayDeque<ModelState> queue = new ArrayDeque<>(List.of(ModelState.initial()));
        predecessors.put(ModelState.initial(), new HashSet<>());
        while (!queue.isEmpty()) {
            ModelState state = queue.remove();
            model.successors(state, next -> {
                if (!predecessors.containsKey(next)) {
                    predecessors.put(next, new HashSet<>());
                    queue.add(next);
                }
                predecessors.get(next).add(state);
            });
        }
        Set<ModelState> recoverable = new HashSet<>();
        predecessors.keySet().stream()
                .filter(MigrationModelCheckTest::isQuiescent)
                .forEach(quiescent -> {
                    recoverable.add(quiescent);
                    queue.add(quiescent);
                });
        while (!queue.isEmpty()) {
            predecessors.get(queue.remove()).stream().filter(recoverable::add).forEach(queue::add);
        }
        assertThat(recoverable).hasSameSizeAs(predecessors.keySet());
    }

    private static boolean isQuiescent(ModelState state) {
        List<ShardOwnershipState> ownershipStates =
                state.groups().stream().map(MigrationModel.Group::ownership).toList();
        return state.migrations().stream().allMatch(MigrationRecord::isClosed)
                && ownershipStates.stream()
                                .filter(ShardOwnershipState::acceptsWrites)
                                .count()
                        == 1
                && ownershipStates.stream()
                        .allMatch(ownership -> ownership.staging() == 0 && ownership.exporting() == 0)
                && state.groups().stream()
                        .allMatch(group ->
                                group.staged() == 0 && (group.ownership().owner() || group.data() == 0));
    }

    @Test
    void disablingUnsealGuardAllowsTwoOwners() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean mayUnseal(boolean migrationAborted) {
                        return true;
                    }
                },
                TWO_OWNERS);
    }

    @Test
    void disablingReadinessGuardLosesWrites() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean isReady(long stagedIndex, long sealedIndex) {
                        return true;
                    }
                },
                LOST_WRITES);
    }

    @Test
    void disablingOwnershipGuardAllowsStaleReads() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean mayOwn(boolean migrationCommitted) {
                        return true;
                    }
                },
                MigrationModel::findStaleRead,
                STALE_READS);
    }

    @Test
    void disablingAbortGuardAllowsTwoOwners() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean mayAbort(MigrationRecord migration) {
                        return true;
                    }
                },
                TWO_OWNERS);
    }

    @Test
    void disablingCommitGuardLosesWrites() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean mayCommit(MigrationRecord migration) {
                        return migration.state() == State.READY || migration.state() == State.ABORTED;
                    }
                },
                LOST_WRITES);
    }

    @Test
    void disablingStagingGuardLosesWrites() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean mayStage(long stagedIndex, long from) {
                        return true;
                    }
                },
                LOST_WRITES);
    }

    @Test
    @Tag("extended")
    void disablingStaleMessageGuardAllowsTwoOwners() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean isActive(long migrationId, long closedThrough) {
                        return true;
                    }
                },
                TWO_OWNERS);
    }

    @Test
    void disablingOpenGuardAllowsStaleReads() {
        assertUnsafe(
                new MigrationGuards() {
                    @Override
                    public boolean mayOpen(boolean sourceReleased) {
                        return true;
                    }
                },
                MigrationModel::findStaleRead,
                STALE_READS);
    }

    private static void assertUnsafe(MigrationGuards guards, String violation) {
        assertUnsafe(guards, MigrationModel::findViolation, violation);
    }

    private static void assertUnsafe(MigrationGuards guards, Function<ModelState, String> invariant, String violation) {
        assertThat(search(guards, invariant).violation()).isEqualTo(violation);
    }

    /** The first violation found, the number of states visited, and whether both migrations can complete. */
    private record SearchResult(String violation, int states, boolean roundTripReached) {}

    private static SearchResult search(MigrationGuards guards, Function<ModelState, String> invariant) {
        MigrationModel model = new MigrationModel(guards);
        Set<ModelState> visited = new HashSet<>();
        ArrayDeque<ModelState> queue = new ArrayDeque<>();
        visited.add(ModelState.initial());
        queue.add(ModelState.initial());
        boolean roundTripReached = false;
        while (!queue.isEmpty() && visited.size() < MAX_STATES) {
            ModelState state = queue.remove();
            String violation = invariant.apply(state);
            if (violation != null) {
                return new SearchResult(violation, visited.size(), roundTripReached);
            }
            roundTripReached |= state.groups().get(0).ownership().acceptsWrites()
                    && state.groups().get(0).ownership().closedThrough() == 2
                    && state.sent().get(0).commit()
                    && state.sent().get(1).commit();
            model.successors(state, next -> {
                if (visited.add(next)) {
                    queue.add(next);
                }
            });
        }
        return new SearchResult("", visited.size(), roundTripReached);
    }
}
