package io.grape.raft.pipeline;

/** Changes a {@link GroupStatus} from tests outside this package. */
public final class Statuses {
    private Statuses() {}

    /** Makes the status that of a participating replica whose whole log is committed. */
    public static void setCommitted(GroupStatus status, long lastIndex) {
        status.updateParticipation(true);
        status.updateProgress(lastIndex, lastIndex, lastIndex);
    }

    /** Marks node 0 as a leader that is ready to serve, or as a follower of node 1. */
    public static void lead(GroupStatus status, boolean leads, long term) {
        status.updateLeadership(leads ? 0 : 1, term, leads, leads ? 0 : Long.MAX_VALUE);
    }
}
