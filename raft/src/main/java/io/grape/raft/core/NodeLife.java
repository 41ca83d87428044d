package io.grape.raft.core;

/**
 * Identifies one run of a node's process on a data directory.
 *
 * @param diskId random id generated when the data directory was created; 0 disables identity tracking (for tests), so
 *     that the replica trusts its own storage and records peers in memory only
 * @param incarnation id of this run; see {@link io.grape.raft.core.lives.Incarnation}
 * @param formation when the replica may vote if its storage is empty
 * @param mayForget whether the sync policy allows a power failure to lose acknowledged entries
 */
public record NodeLife(long diskId, long incarnation, Formation formation, boolean mayForget) {
    /** Rejects a negative storage id. */
    public NodeLife {
        if (diskId < 0) {
            throw new IllegalArgumentException("storageId must not be negative: " + diskId);
        }
    }

    /** Returns an identity without a storage id, which disables identity tracking. */
    public static NodeLife ofIncarnation(long incarnation) {
        return new NodeLife(0, incarnation, Formation.VOUCHED, false);
    }

    /** Returns whether storage ids and incarnations are validated and recorded durably. */
    public boolean isTracked() {
        return diskId != 0;
    }
}
