package io.grape.backup;

import org.jspecify.annotations.Nullable;

/**
 * The condition of one backup in a repository. Immutable.
 *
 * @param id the backup's id
 * @param state the outcome of the inspection
 * @param info its contents, or null if it cannot be restored
 * @param problem the reason why it cannot be restored, or an empty string
 */
public record BackupStatus(String id, State state, @Nullable BackupInfo info, String problem) {
    /** The outcome of inspecting a backup. */
    public enum State {
        /** Its manifest is intact. Its points were not read. */
        COMPLETE,
        /** Its manifest and every point are intact. */
        VERIFIED,
        /** It is running or was interrupted. */
        INCOMPLETE,
        /** A part of it is missing or fails its checksum. */
        CORRUPT
    }
}
