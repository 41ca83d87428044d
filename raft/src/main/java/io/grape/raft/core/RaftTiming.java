package io.grape.raft.core;

/**
 * The clocks of a group, all in nanoseconds of the injected monotonic clock.
 *
 * @param electionTimeoutNs       a follower that hears no leader for this long, plus a random part of the same length,
 *                                stands for election; a leader that hears no quorum for this long steps down
 * @param heartbeatIntervalNs     an idle leader writes to each peer this often; at most half of the election timeout
 * @param minRetransmitTimeoutNs  an unanswered append is repeated no sooner than this
 * @param retransmitRoundTrips    and no sooner than this multiple of the measured round trip
 * @param leasePercent            a leader's lease as a share of the election timeout, counted from when the heartbeat left;
 *                                what is missing to 100 bounds the drift between two clocks. 0 for no leases, at most 90
 * @param hibernateAfterNs        a group in which nothing happened for this long rests, if the owner sends its heartbeats in
 *                                frames; 0 for never
 * @param electionPriority        0..100, a hint: below 100 this replica waits longer before it stands, by up to another
 *                                election timeout, so that others mostly lead. It never changes who may be elected
 * @param commitDelayNs           a follower to which nothing else is sent for this long is told of a commit by itself. Until then
 *                                the news waits for the next append, so that a steady flow of entries has one message and one
 *                                answer each; 0 for at once
 */
public record RaftTiming(
        long electionTimeoutNs,
        long heartbeatIntervalNs,
        long minRetransmitTimeoutNs,
        int retransmitRoundTrips,
        int leasePercent,
        long hibernateAfterNs,
        int electionPriority,
        long commitDelayNs) {
    /** The priority of a replica that nothing is said of. */
    public static final int HIGHEST_PRIORITY = 100;

    /** The longest lease: the rest of the election timeout is for clocks that differ. */
    public static final int LONGEST_LEASE_PERCENT = 90;

    private static final int KNOCKS_A_HEARTBEAT = 5;
    private static final int SIGNS_OF_LIFE_A_TIMEOUT = 4;

    /** One second, 100 ms, 20 ms, four round trips, no leases: chosen for a local network under a loaded scheduler. */
    public static final RaftTiming DEFAULT = new RaftTiming(1_000_000_000L, 100_000_000L, 20_000_000L, 4);

    /** Refuses timings under which no leader could stay. */
    public RaftTiming {
        require(electionTimeoutNs > 0, "electionTimeoutNs must be positive");
        require(heartbeatIntervalNs > 0, "heartbeatIntervalNs must be positive");
        require(heartbeatIntervalNs <= electionTimeoutNs / 2, "heartbeatIntervalNs must be <= electionTimeoutNs / 2");
        require(minRetransmitTimeoutNs > 0, "minRetransmitTimeoutNs must be positive");
        require(retransmitRoundTrips >= 1, "retransmitRoundTrips must be at least 1");
        require(leasePercent >= 0 && leasePercent <= LONGEST_LEASE_PERCENT, "leasePercent must be 0..90");
        require(hibernateAfterNs >= 0, "hibernateAfterNs must not be negative");
        require(
                commitDelayNs >= 0 && commitDelayNs <= heartbeatIntervalNs,
                "commitDelayNs must be 0..heartbeatIntervalNs");
        require(electionPriority >= 0 && electionPriority <= HIGHEST_PRIORITY, "electionPriority must be 0..100");
    }

    /** Without hibernation. */
    public RaftTiming(
            long electionTimeoutNs,
            long heartbeatIntervalNs,
            long minRetransmitTimeoutNs,
            int retransmitRoundTrips,
            int leasePercent) {
        this(
                electionTimeoutNs,
                heartbeatIntervalNs,
                minRetransmitTimeoutNs,
                retransmitRoundTrips,
                leasePercent,
                0,
                HIGHEST_PRIORITY,
                0);
    }

    /** Without leases. */
    public RaftTiming(
            long electionTimeoutNs, long heartbeatIntervalNs, long minRetransmitTimeoutNs, int retransmitRoundTrips) {
        this(electionTimeoutNs, heartbeatIntervalNs, minRetransmitTimeoutNs, retransmitRoundTrips, 0);
    }

    /** Returns a copy under which idle groups rest. */
    public RaftTiming withHibernationAfter(long newHibernateAfterNs) {
        return new RaftTiming(
                electionTimeoutNs,
                heartbeatIntervalNs,
                minRetransmitTimeoutNs,
                retransmitRoundTrips,
                leasePercent,
                newHibernateAfterNs,
                electionPriority,
                commitDelayNs);
    }

    /** Returns a copy with leases of another length. */
    public RaftTiming withLease(int newLeasePercent) {
        return new RaftTiming(
                electionTimeoutNs,
                heartbeatIntervalNs,
                minRetransmitTimeoutNs,
                retransmitRoundTrips,
                newLeasePercent,
                hibernateAfterNs,
                electionPriority,
                commitDelayNs);
    }

    /** Returns a copy with another priority. */
    public RaftTiming withElectionPriority(int newElectionPriority) {
        return new RaftTiming(
                electionTimeoutNs,
                heartbeatIntervalNs,
                minRetransmitTimeoutNs,
                retransmitRoundTrips,
                leasePercent,
                hibernateAfterNs,
                newElectionPriority,
                commitDelayNs);
    }

    /** Returns a copy under which the news of a commit waits for another message. */
    public RaftTiming withCommitDelay(long newCommitDelayNs) {
        return new RaftTiming(
                electionTimeoutNs,
                heartbeatIntervalNs,
                minRetransmitTimeoutNs,
                retransmitRoundTrips,
                leasePercent,
                hibernateAfterNs,
                electionPriority,
                newCommitDelayNs);
    }

    /** Returns what a replica of this priority waits longer before it stands, nanoseconds. */
    public long electionDelayNs() {
        return delayByPriorityNs(electionTimeoutNs);
    }

    /** Returns the part of a delay that a replica of this priority waits: all of it at 0, none at 100. */
    long delayByPriorityNs(long longestNs) {
        return longestNs / HIGHEST_PRIORITY * (HIGHEST_PRIORITY - electionPriority);
    }

    /** Returns how often a node says that it lives for groups that rest: a quarter of the election timeout, within one and two heartbeats. Nanoseconds. */
    public long livenessIntervalNs() {
        return Math.clamp(electionTimeoutNs / SIGNS_OF_LIFE_A_TIMEOUT, heartbeatIntervalNs, 2 * heartbeatIntervalNs);
    }

    /** Returns how often a leader's node is sent something while it is silent for longer than usual, nanoseconds. */
    public long knockIntervalNs() {
        return Math.ceilDiv(heartbeatIntervalNs, KNOCKS_A_HEARTBEAT);
    }

    /**
     * Returns for how long this replica helps to elect no other after it has heard a leader, come what may, nanoseconds. Without leases that is 0: a
     * restart or a closed port ends the wait.
     */
    public long promiseNs() {
        return leasePercent > 0 ? electionTimeoutNs : 0;
    }

    /** Returns how long a lease holds, nanoseconds. */
    public long leaseNs() {
        return electionTimeoutNs / 100 * leasePercent;
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(rule);
        }
    }
}
