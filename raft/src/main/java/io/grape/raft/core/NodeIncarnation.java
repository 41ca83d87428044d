package io.grape.raft.core;

/**
 * Identifies one run of a node's process on a data directory.
 *
 * @param storageId random id generated when the data directory was created; 0 disables identity tracking (for tests),
 *     so that the replica trusts its own storage and records peers in memory only
 * @param incarnation id of this run; see {@link io.grape.raft.core.identity.Incarnation}
 * @param bootstrapPolicy when the replica may vote if its storage is empty
 * @param mayLoseWrites whether acknowledged entries may be missing for a known reason: the sync policy, or an invalid
 *     last frame in the journal
 */
public record NodeIncarnation(
        long storageId, long incarnation, BootstrapPolicy bootstrapPolicy, boolean mayLoseWrites) {
    /** Rejects a negative storage id. */
    public NodeIncarnation {
        if (storageId < 0) {
            throw new IllegalArgumentException("storageId must not be negative: " + storageId);
        }
    }

    /** Returns whether storage ids and incarnations are validated and recorded durably. */
    public boolean isTracked() {
        return storageId != 0;
    }
}
