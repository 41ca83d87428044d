package io.grape.raft.core;

/** A fault profile. Probabilities are in thousandths, per message or per step. */
record SimFaults(
        int loss,
        int duplicate,
        int maxDelayMs,
        int crash,
        int partition,
        int maxSyncMs,
        int admin,
        int wipe,
        int falseAlarm) {
    SimFaults(int loss, int duplicate, int maxDelayMs, int crash, int partition, int maxSyncMs, int admin) {
        this(loss, duplicate, maxDelayMs, crash, partition, maxSyncMs, admin, 0, 0);
    }

    static final SimFaults NONE = new SimFaults(0, 0, 1, 0, 0, 1, 0);
    static final SimFaults LOSSY = new SimFaults(80, 50, 15, 3, 6, 8, 0);
    /** Frequent snapshots, membership changes and transfers, with low enough loss for them to complete. */
    static final SimFaults ADMIN_HEAVY = new SimFaults(20, 20, 8, 2, 3, 5, 40);
    /** Nodes are wiped and replaced one at a time. */
    static final SimFaults WIPES = new SimFaults(30, 20, 8, 4, 4, 5, 0, 30, 0);
    /** Like {@link #ADMIN_HEAVY}, with frequent and mostly false reports that the leader has stopped. */
    static final SimFaults FALSE_ALARMS = new SimFaults(20, 20, 8, 2, 3, 5, 40, 0, 80);
    /** Leaders are often cut off and reported as stopped while their lease lasts. No transfer revokes the lease first. */
    static final SimFaults FALSE_ALARMS_AND_PARTITIONS = new SimFaults(10, 10, 3, 0, 40, 2, 0, 0, 400);
    /** Frequent crashes and slow disks. */
    static final SimFaults CRASH_HEAVY = new SimFaults(40, 20, 6, 40, 20, 30, 0);
}
