package io.grape.shards.migration.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.HandoffGuards;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationRecord.State;
import org.junit.jupiter.api.Test;

/**
 * Runs the production migration state machines under random schedules and an unreliable network. Every schedule must
 * be safe with all guards, and disabling any guard must make some schedule fail.
 */
class HandoffGuardsTest {
    private static final int SCHEDULES = 500;
    private static final int STEPS = 600;

    @Test
    void whateverHappensThereIsOneOwnerAndItHasEveryWrite() {
        int commits = 0;
        int aborts = 0;
        for (long seed = 0; seed < SCHEDULES; seed++) {
            HandoffWorld world = new HandoffWorld(seed, HandoffGuards.ALL, true);
            assertThat(run(world)).as("seed %d", seed).isEmpty();
            world.complete();
            assertThat(world.violation()).as("seed %d, after completion", seed).isEmpty();
            assertThat(world.leftovers()).as("seed %d, after completion", seed).isEmpty();
            commits += world.commits();
            aborts += world.aborts();
        }
        assertThat(commits).as("committed migrations").isGreaterThan(SCHEDULES / 4);
        assertThat(aborts).as("aborted migrations").isGreaterThan(SCHEDULES / 10);
    }

    @Test
    void withoutTheFirstGuardATimerUnsealsWhatIsHandedOver() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean mayUnseal(boolean abortIsCommitted) {
                return true;
            }
        });
    }

    @Test
    void withoutTheSecondGuardAnIncompleteCopyBecomesTheShard() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean isReady(long stagedIndex, long sealedIndex) {
                return true;
            }
        });
    }

    @Test
    void withoutTheThirdGuardTheDestinationOwnsWhatIsAbortedLater() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean mayOwn(boolean commitIsCommitted) {
                return true;
            }
        });
    }

    @Test
    void withoutTheFourthGuardACommittedMigrationIsAborted() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean mayAbort(MigrationRecord migration) {
                return true;
            }
        });
    }

    @Test
    void withoutTheFourthGuardAnAbortedMigrationIsCommitted() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean mayCommit(MigrationRecord migration) {
                return migration.state() == State.READY || migration.state() == State.ABORTED;
            }
        });
    }

    @Test
    void withoutTheFifthGuardACopyHasHoles() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean mayStage(long stagedIndex, long from) {
                return true;
            }
        });
    }

    @Test
    void withoutTheSixthGuardALateCommandBeginsAClosedMigrationAgain() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean isLive(long migrationId, long closedThrough) {
                return true;
            }
        });
    }

    @Test
    void withoutTheSeventhGuardTheSourceAnswersReadsOfWhatWasOverwritten() {
        assertUnsafe(new HandoffGuards() {
            @Override
            public boolean mayOpen(boolean sourceHasLetGo) {
                return true;
            }
        });
    }

    /** Runs without digest verification, which would mask some missing guards. */
    private static void assertUnsafe(HandoffGuards guards) {
        for (long seed = 0; seed < 20 * SCHEDULES; seed++) {
            HandoffWorld world = new HandoffWorld(seed, guards, false);
            if (!run(world).isEmpty() || !end(world).isEmpty()) {
                return;
            }
        }
        throw new AssertionError("no schedule violated an invariant with this guard disabled");
    }

    private static String end(HandoffWorld world) {
        try {
            world.complete();
        } catch (IllegalStateException stuck) {
            return String.valueOf(stuck.getMessage());
        }
        return world.violation() + world.leftovers();
    }

    private static String run(HandoffWorld world) {
        for (int step = 0; step < STEPS; step++) {
            world.step();
            String violation = world.violation();
            if (!violation.isEmpty()) {
                return violation + " at step " + step;
            }
        }
        return "";
    }
}
