package io.grape.backup;

import org.slf4j.LoggerFactory;

/** Observes a {@link Backup} or a {@link Restore}, on the thread that runs it. Throwing an exception stops the run. */
@FunctionalInterface
public interface BackupListener {
    /** Ignores the progress. */
    BackupListener NONE = (_, _, _) -> {};

    /**
     * Called after each range of ids, which holds a few megabytes. The count starts again if a backup restarts.
     *
     * @param collection name of the collection that is being copied
     * @param points its points that are done, including those shared with an earlier backup
     * @param totalPoints its size; in a backup, concurrent writes can make the final number differ
     */
    void onProgress(String collection, long points, long totalPoints);

    /** Called with something that the user should know, although the run succeeds. Logs it by default. */
    default void onWarning(String message) {
        LoggerFactory.getLogger(BackupListener.class).warn(message);
    }
}
