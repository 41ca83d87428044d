package io.grape.backup;

/** Observes a {@link Backup} or a {@link Restore}, on the thread that runs it. Throwing an exception stops the run. */
@FunctionalInterface
public interface BackupListener {
    /** Ignores all events. */
    BackupListener NONE = (_, _, _) -> {};

    /**
     * Called after each range of ids, which holds a few megabytes. The count starts again if a backup restarts.
     *
     * @param collection name of the collection that is being copied
     * @param points its points that are done, including those shared with an earlier backup
     * @param totalPoints its size; in a backup, concurrent writes can make the final number differ
     */
    void onProgress(String collection, long points, long totalPoints);
}
