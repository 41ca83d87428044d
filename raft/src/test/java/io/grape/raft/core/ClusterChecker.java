package io.grape.raft.core;

import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.quorum.Quorum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/**
 * Checks the safety properties in figure 3 of the Raft paper across all replicas and the whole run. Also checks that
 * committed entries are durable on a quorum and that read indices are linearizable.
 */
final class ClusterChecker {
    private record Position(long index, long term) {}

    private record Content(int hash, long previousTerm) {}

    private static final int BYTES_PER_ENTRY = 64;

    private final List<SimReplica> replicas;
    private final Map<Long, Integer> leaders = new HashMap<>();
    private final Map<Position, Content> contents = new HashMap<>();
    private final List<Long> committedTerms = new ArrayList<>();
    private final NavigableMap<Long, Integer> committedThrough = new TreeMap<>();
    private final Map<Long, Long> minReadIndices = new HashMap<>();
    private long confirmedReads;
    private long installedSnapshots;
    private long leaseReads;

    ClusterChecker(List<SimReplica> replicas) {
        this.replicas = replicas;
    }

    /** Checks Log Matching and Leader Append-Only on every change to the replica's log. */
    void watch(SimReplica replica) {
        replica.log.listener(new MemoryLog.Listener() {
            @Override
            public void appended(long index, MemoryLog.Entry entry, long previousTerm) {
                Content content = new Content(Arrays.hashCode(entry.payload()) * 31 + entry.type(), previousTerm);
                Content existing = contents.putIfAbsent(new Position(index, entry.term()), content);
                require(existing == null || existing.equals(content), "log matching: " + index + "@" + entry.term());
            }

            @Override
            public void truncated(long index) {
                require(replica.group.role() != Role.LEADER, "leader append-only: node " + replica.nodeId);
                require(index > replica.group.commitIndex(), "truncated below commit: " + index);
            }
        });
    }

    /** Called after each batch of a replica. */
    void afterBatch(SimReplica replica) {
        RaftGroup group = replica.group;
        if (group.role() == Role.LEADER) {
            Integer previousLeader = leaders.putIfAbsent(group.term(), replica.nodeId);
            require(
                    previousLeader == null || previousLeader == replica.nodeId,
                    "election safety: two leaders in " + group.term());
            if (previousLeader == null) {
                // Ignore entries committed in higher terms, because this leader's votes may have arrived late.
                int lastCommitted = committedThrough.headMap(group.term()).values().stream()
                        .mapToInt(Integer::intValue)
                        .max()
                        .orElse(0);
                for (long i = replica.log.firstIndex(); i <= lastCommitted; i++) {
                    require(
                            replica.log.termAt(i) == committedTerms.get((int) i - 1),
                            "leader completeness: leader of " + group.term() + " lacks " + i);
                }
            }
        }
        if (group.counters().snapshotsInstalled > replica.checkedInstalls) {
            replica.checkedInstalls = group.counters().snapshotsInstalled;
            checkSnapshot(replica);
        }
        for (long index = Math.max(replica.checkedCommit + 1, replica.log.firstIndex());
                index <= group.commitIndex();
                index++) {
            checkCommit(replica, index);
        }
        replica.checkedCommit = group.commitIndex();
        require(
                group.counters().commitConflicts() == 0,
                "append conflicts with a committed entry on node " + replica.nodeId);
        for (int i = 0; i < replica.out.reads().confirmedCount(); i++) {
            Long minReadIndex = minReadIndices.remove(replica.out.reads().confirmedToken(i));
            require(minReadIndex != null, "read completed twice");
            require(replica.out.reads().confirmedIndex(i) >= minReadIndex, "stale read below " + minReadIndex);
            confirmedReads++;
        }
        for (int i = 0; i < replica.out.reads().failedCount(); i++) {
            require(minReadIndices.remove(replica.out.reads().failedToken(i)) != null, "read completed twice");
        }
    }

    private void checkCommit(SimReplica replica, long index) {
        long term = replica.log.termAt(index);
        if (index <= committedTerms.size()) {
            require(committedTerms.get((int) index - 1) == term, "state machine safety at " + index);
            return;
        }
        committedTerms.add(term);
        committedThrough.put(replica.group.term(), committedTerms.size());
        Membership membership = replica.group.membership();
        require(
                isOnMajority(index, term, membership.incomingCount(), membership::incoming)
                        && isOnMajority(index, term, membership.outgoingCount(), membership::outgoing),
                "committed entry is not durable on a quorum: " + index + "@" + term + " " + membership);
    }

    private boolean isOnMajority(long index, long term, int voters, IntUnaryOperator voter) {
        int copies = 0;
        for (int i = 0; i < voters; i++) {
            MemoryLog log = replicas.get(voter.applyAsInt(i)).log;
            boolean stored = log.durableTermAt(index) == term || log.durableCompactedIndex() >= index;
            // Storage that was wiped later still counts: the entry was durable when it was acknowledged.
            stored |= replicas.get(voter.applyAsInt(i)).lostLogs.stream().anyMatch(d -> d.durableTermAt(index) == term);
            copies += stored ? 1 : 0;
        }
        return voters == 0 || copies >= Quorum.majority(voters);
    }

    /** Returns the expected snapshot contents: the terms of all entries up to the index. */
    byte[] snapshotBytes(long index) {
        ByteBuffer bytes = ByteBuffer.allocate((int) index * BYTES_PER_ENTRY);
        for (int i = 0; i < index; i++) {
            bytes.putLong(i * BYTES_PER_ENTRY, committedTerms.get(i));
        }
        return bytes.array();
    }

    private void checkSnapshot(SimReplica replica) {
        MemorySnapshots.Snapshot snapshot = replica.snapshots.latest();
        require(
                Arrays.equals(snapshot.bytes(), snapshotBytes(snapshot.index())),
                "node " + replica.nodeId + " installed a snapshot with wrong contents at index " + snapshot.index());
        require(replica.log.lastIndex() >= snapshot.index(), "log was not reset after snapshot installation");
        installedSnapshots++;
    }

    long installedSnapshots() {
        return installedSnapshots;
    }

    void onReadStarted(long token) {
        minReadIndices.put(token, (long) committedTerms.size());
    }

    /**
     * Checks that the index of a lease read covers every committed entry, since the read is served without
     * confirmation.
     */
    void checkLeaseRead(SimReplica replica, long nowNs) {
        long index = replica.group.leaseReadIndex(nowNs);
        if (index != RaftGroup.NO_LEASE) {
            require(index >= committedTerms.size(), "stale lease read of " + index + " at node " + replica.nodeId);
            leaseReads++;
        }
    }

    long leaseReads() {
        return leaseReads;
    }

    void onReadRejected(long token) {
        minReadIndices.remove(token);
    }

    long committed() {
        return committedTerms.size();
    }

    long confirmedReads() {
        return confirmedReads;
    }

    static void require(boolean condition, String rule) {
        if (!condition) {
            throw new IllegalStateException(rule);
        }
    }
}
