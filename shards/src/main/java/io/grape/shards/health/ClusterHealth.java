package io.grape.shards.health;

import java.util.Locale;

/** The status that {@link Health} derives, from best to worst. */
public enum ClusterHealth {
    /** Writes are accepted and every replica is keeping up. Migrations may be in progress. */
    GREEN,
    /** A replica is missing, behind or unable to lead, but its group works without it. */
    YELLOW,
    /** Some requests fail. */
    RED;

    /** Returns the worse of this status and {@code other}. */
    public ClusterHealth worse(ClusterHealth other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** Returns the name in lower case, as users see it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
