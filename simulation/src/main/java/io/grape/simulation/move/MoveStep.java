package io.grape.simulation.move;

import java.util.List;

/**
 * The numbered steps of a hand-off, each a command in the log of the group that takes it. What
 * {@code io.grape.shards.migration.HandoffStep} names as to be done, this names as done or proposed.
 */
public enum MoveStep {
    /** Group 0: the migration begins. */
    START(0),
    /** Destination: hidden staging. */
    IMPORT_BEGIN(1),
    /** Source: changes are remembered. */
    EXPORT_BEGIN(2),
    /** Destination: a chunk before the seal. */
    COPY(3),
    /** Source: writes wait. */
    SEAL(4),
    /** Destination: a chunk after the seal. */
    LAST_COPY(5),
    /** Destination: the copy is compared. */
    VERIFY(6),
    /** Group 0: the destination is ready. */
    READY(7),
    /** Group 0: the shard changes its owner. */
    COMMIT(8),
    /** Destination: owns the shard and answers reads of it. */
    OWN(9),
    /** Source: lets go of it. */
    DROP(10),
    /** Source: nothing waits any more. */
    PURGE(11),
    /** Group 0: both groups are done. */
    FINISH(12),
    /** Group 0: the shard stays where it is. */
    ABORT(13),
    /** Source, after an abort. */
    CLEAN_SOURCE(14),
    /** Destination, after an abort. */
    CLEAN_DESTINATION(15),
    /** Destination, between the source's {@link #DROP} and {@link #PURGE}: takes writes. Numbers stand in scripts and stay. */
    OPEN(16);

    private static final List<MoveStep> BY_NUMBER = List.of(values());

    private final int number;

    MoveStep(int number) {
        this.number = number;
    }

    /** Returns the step's number, from 0. */
    public int number() {
        return number;
    }

    /** Returns the number of steps. */
    public static int count() {
        return BY_NUMBER.size();
    }

    /** Returns the step of a number. */
    public static MoveStep of(int number) {
        return BY_NUMBER.get(number);
    }
}
