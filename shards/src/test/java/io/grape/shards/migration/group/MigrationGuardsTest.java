package io.grape.shards.migration.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationRecord.State;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the production migration state machines under random schedules and an unreliable network. Every schedule must
 * be safe with all guards, and disabling any guard must make some schedule fail.
 */
class MigrationGuardsTest {
    private static final int SCHEDULES = 500;
    private static final int STEPS = 600;

    @Test
    void randomSchedulesKeepOneOwnerWithAllWrites() {
        int commits = 0;
        int aborts = 0;
        for (long seed = 0; seed < SCHEDULES; seed++) {
            MigrationSimulation simulation = new MigrationSimulation(seed, MigrationGuards.ALL, true);
            assertThat(run(simulation)).as("seed %d", seed).isEmpty();
            simulation.complete();
            assertThat(simulation.findViolation())
                    .as("seed %d, after completion", seed)
                    .isEmpty();
            assertThat(simulation.findLeftovers())
                    .as("seed %d, after completion", seed)
                    .isEmpty();
            commits += simulation.commits();
            aborts += simulation.aborts();
        }
        assertThat(commits).as("committed migrations").isGreaterThan(SCHEDULES / 4);
        assertThat(aborts).as("aborted migrations").isGreaterThan(SCHEDULES / 10);
    }

    @Test
    void unsealingOnTimeoutIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean mayUnseal(boolean migrationAborted) {
                return true;
            }
        });
    }

    @Test
    void acceptingIncompleteCopyIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean isReady(long stagedIndex, long sealedIndex) {
                return true;
            }
        });
    }

    @Test
    @Tag("extended")
    void takingOwnershipBeforeCommitIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean mayOwn(boolean migrationCommitted) {
                return true;
            }
        });
    }

    @Test
    void abortingCommittedMigrationIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean mayAbort(MigrationRecord migration) {
                return true;
            }
        });
    }

    @Test
    void committingAbortedMigrationIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean mayCommit(MigrationRecord migration) {
                return migration.state() == State.READY || migration.state() == State.ABORTED;
            }
        });
    }

    @Test
    void stagingChunksOutOfOrderIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean mayStage(long stagedIndex, long from) {
                return true;
            }
        });
    }

    @Test
    void restartingClosedMigrationIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean isActive(long migrationId, long closedThrough) {
                return true;
            }
        });
    }

    @Test
    @Tag("extended")
    void openingBeforeSourceReleasesIsUnsafe() {
        assertUnsafe(new MigrationGuards() {
            @Override
            public boolean mayOpen(boolean sourceReleased) {
                return true;
            }
        });
    }

    /** Runs without digest verification, which would mask some missing guards. */
    private static void assertUnsafe(MigrationGuards guards) {
        for (long seed = 0; seed < 20 * SCHEDULES; seed++) {
            MigrationSimulation simulation = new MigrationSimulation(seed, guards, false);
            if (!run(simulation).isEmpty() || !completeAndCheck(simulation).isEmpty()) {
                return;
            }
        }
        throw new AssertionError("no schedule violated an invariant with this guard disabled");
    }

    private static String completeAndCheck(MigrationSimulation simulation) {
        try {
            simulation.complete();
        } catch (IllegalStateException e) {
            return String.valueOf(e.getMessage());
        }
        return simulation.findViolation() + simulation.findLeftovers();
    }

    private static String run(MigrationSimulation simulation) {
        for (int step = 0; step < STEPS; step++) {
            simulation.step();
            String violation = simulation.findViolation();
            if (!violation.isEmpty()) {
                return violation + " at step " + step;
            }
        }
        return "";
    }
}
