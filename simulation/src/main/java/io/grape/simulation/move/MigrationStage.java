package io.grape.simulation.move;

import java.util.List;

/**
 * The steps of a shard migration as observed in the logs. Each is a command in the log of the group that performs it.
 * In contrast, {@code MigrationStep} describes the coordinator's next action.
 *
 * <p>Fault scripts refer to steps by number, so the numbers must not change.
 */
public enum MigrationStage {
    /** The metadata group starts the migration. */
    START(0),
    /** The destination starts a copy that is invisible to reads. */
    IMPORT_BEGIN(1),
    /** The source starts tracking changes to the shard. */
    EXPORT_BEGIN(2),
    /** The destination stages a chunk before the seal. */
    COPY(3),
    /** The source freezes writes to the shard. */
    SEAL(4),
    /** The destination stages a chunk after the seal. */
    LAST_COPY(5),
    /** The destination verifies its copy against the sealed source. */
    VERIFY(6),
    /** The metadata group records that the destination is ready. */
    READY(7),
    /** The metadata group assigns the shard to the destination. */
    COMMIT(8),
    /** The destination takes ownership and starts serving reads. */
    OWN(9),
    /** The source releases ownership. */
    DROP(10),
    /** The source purges its remaining state for the shard. */
    PURGE(11),
    /** The metadata group records that both groups have finished. */
    FINISH(12),
    /** The metadata group aborts the migration, leaving the shard with the source. */
    ABORT(13),
    /** The source cleans up after an abort. */
    CLEAN_SOURCE(14),
    /** The destination cleans up after an abort. */
    CLEAN_DESTINATION(15),
    /** The destination starts accepting writes. Occurs between {@link #DROP} and {@link #PURGE}. */
    OPEN(16);

    private static final List<MigrationStage> BY_NUMBER = List.of(values());

    private final int number;

    MigrationStage(int number) {
        this.number = number;
    }

    /** Returns the zero-based step number. */
    public int number() {
        return number;
    }

    /** Returns the number of steps. */
    public static int count() {
        return BY_NUMBER.size();
    }

    /** Returns the step with the given number. */
    public static MigrationStage of(int number) {
        return BY_NUMBER.get(number);
    }
}
