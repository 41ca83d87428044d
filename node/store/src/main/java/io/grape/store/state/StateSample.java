package io.grape.store.state;

/** An applied index with the state hash and point count at that index. Reusable and not thread-safe. */
public final class StateSample {
    private long appliedIndex;
    private long hash;
    private long points;

    /** Replaces the values. */
    public void set(long newAppliedIndex, long newHash, long newPoints) {
        appliedIndex = newAppliedIndex;
        hash = newHash;
        points = newPoints;
    }

    void copyFrom(StateSample other) {
        set(other.appliedIndex, other.hash, other.points);
    }

    /** Returns the last applied index. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the hash of the state. Replicas at the same index must agree. */
    public long hash() {
        return hash;
    }

    /** Returns the number of live points in all collections. */
    public long points() {
        return points;
    }
}
