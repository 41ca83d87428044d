package io.grape.store.state;

/**
 * The work of a log entry that may be too long for one duty cycle. The apply thread runs it in slices and serves other
 * groups in between. The task finishes before its group's next entry, checkpoint, compaction step or snapshot load.
 *
 * <p>A task must not refer to the entry's buffer, and publishes its writes only in its last slice.
 */
@FunctionalInterface
public interface EntryTask {
    /** A task that has no work left. */
    EntryTask DONE = () -> true;

    /** Does about a millisecond of work at most, and returns whether the entry is finished. */
    boolean runSlice();

    /** Returns a task that runs a short action at the end of this one's last slice. */
    default EntryTask thenRun(Runnable action) {
        return () -> {
            boolean isFinished = runSlice();
            if (isFinished) {
                action.run();
            }
            return isFinished;
        };
    }
}
