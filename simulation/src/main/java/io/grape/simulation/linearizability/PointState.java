package io.grape.simulation.linearizability;

import io.grape.simulation.linearizability.history.Call;

/**
 * The model state of a point between two operations.
 *
 * @param version log index of the write that stored the point; {@link #UNKNOWN_VERSION} if no response reports it, or
 *     {@link Call#ABSENT_VERSION} if the point is absent
 * @param value stored value; 0 if the point is absent
 * @param floor lower bound on the log index reached by the preceding writes and reads; the next write must have a
 *     higher index
 * @param unobserved whether the last step was a write with an unknown outcome that has not been observed yet
 */
record PointState(long version, long value, long floor, boolean unobserved) {
    /** Placeholder for an index above the floor that no response reports. */
    static final long UNKNOWN_VERSION = 0;

    /** The initial state, in which the point is absent. */
    static final PointState EMPTY = new PointState(Call.ABSENT_VERSION, 0, 0, false);

    boolean isPresent() {
        return version != Call.ABSENT_VERSION;
    }

    boolean satisfies(long expectedVersion) {
        return expectedVersion == Call.ANY_VERSION || expectedVersion == version;
    }

    PointState markObserved() {
        return unobserved ? new PointState(version, value, floor, false) : this;
    }

    PointState withFloorAtLeast(long position) {
        return position > floor ? new PointState(version, value, position, unobserved) : this;
    }

    /**
     * Returns whether every step that is legal from {@code other} is also legal from this state, with the same
     * result.
     */
    boolean subsumes(PointState other) {
        return version == other.version
                && value == other.value
                && floor <= other.floor
                && (!unobserved || other.unobserved);
    }

    @Override
    public String toString() {
        if (!isPresent()) {
            return "absent";
        }
        return "value " + value + (version == UNKNOWN_VERSION ? " at an unknown version" : " at version " + version);
    }
}
