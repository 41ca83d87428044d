package io.grape.node;

import org.agrona.concurrent.EpochClock;

/** Variations of {@link NodeEnvironment#DEFAULT}. */
public final class TestEnvironments {
    private static final NodeEnvironment DEFAULT = NodeEnvironment.DEFAULT;

    private TestEnvironments() {}

    /** Returns an environment that supports feature versions up to the given one. */
    public static NodeEnvironment withFeatureVersion(int version) {
        return of(DEFAULT.wallClock(), version);
    }

    /** Returns an environment with another wall clock. */
    public static NodeEnvironment withWallClock(EpochClock wallClock) {
        return of(wallClock, DEFAULT.featureVersion());
    }

    private static NodeEnvironment of(EpochClock wallClock, int featureVersion) {
        return new NodeEnvironment(
                DEFAULT.linkFaults(),
                DEFAULT.files(),
                DEFAULT.clock(),
                wallClock,
                featureVersion,
                DEFAULT.loadListener());
    }
}
