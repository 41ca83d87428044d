package io.grape.simulation.linearizability;

import java.util.Arrays;

/** A visited search state: the set of linearized operations, regardless of order, and the resulting point state. */
final class Configuration {
    private final long[] linearized;
    private final PointState state;
    private final int hash;

    /**
     * Creates a configuration.
     *
     * @param linearized bit set with one bit per operation; copied
     */
    Configuration(long[] linearized, PointState state) {
        this.linearized = linearized.clone();
        this.state = state;
        hash = 31 * Arrays.hashCode(linearized) + state.hashCode();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Configuration that
                && hash == that.hash
                && state.equals(that.state)
                && Arrays.equals(linearized, that.linearized);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
