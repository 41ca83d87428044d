package io.grape.raft.core;

/** Creates replicas for tests that need no snapshots or identity tracking. */
public final class TestGroups {
    private TestGroups() {}

    /** Creates a replica that starts without a snapshot. */
    public static RaftGroup newGroup(RaftConfig config, RaftLog log, HardState recovered, long nowNs) {
        return new RaftGroup(config, log, new MemorySnapshots(), recovered, nowNs, RaftTrace.NONE);
    }

    /** Returns an identity without a storage id, which disables identity tracking. */
    public static NodeIncarnation untracked(long incarnation) {
        return new NodeIncarnation(0, incarnation, BootstrapPolicy.TRUSTED, false);
    }
}
