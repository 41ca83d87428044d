package io.grape.raft.pipeline;

/** Sets the leadership in a {@link GroupStatus} from tests outside this package. */
public final class Statuses {
    private Statuses() {}

    /** Marks node 0 as a leader that is ready to serve, or as a follower of node 1. */
    public static void lead(GroupStatus status, boolean leads, long term) {
        status.updateLeadership(leads ? 0 : 1, term, leads, leads ? 0 : Long.MAX_VALUE);
    }
}
