package io.grape.simulation.linearizability.history;

/**
 * A 128-bit point id, used to partition a history.
 *
 * @param high upper 64 bits; zero for numeric ids
 * @param low lower 64 bits
 */
public record PointKey(long high, long low) {
    @Override
    public String toString() {
        return Long.toHexString(high) + ":" + Long.toHexString(low);
    }
}
