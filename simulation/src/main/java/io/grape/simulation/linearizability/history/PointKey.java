package io.grape.simulation.linearizability.history;

/**
 * A 128-bit point id, used to partition a history.
 *
 * @param most upper 64 bits; zero for numeric ids
 * @param least lower 64 bits
 */
public record PointKey(long most, long least) {
    @Override
    public String toString() {
        return Long.toHexString(most) + ":" + Long.toHexString(least);
    }
}
