package io.grape.raft.spec;

import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.RaftLog;
import io.grape.raft.core.RaftTrace;
import io.grape.raft.core.Role;
import io.grape.raft.core.RoleReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Converts the trace callbacks, syncs and restarts of one group's replicas into events of the TLA+ specification.
 *
 * <p>An event stays open and collects its replica's callbacks until that replica starts the next event. The resulting
 * state is derived from the callbacks rather than read from the replica, so a missing callback fails validation.
 */
public final class TraceRecorder {
    private final List<TraceEvent> events = new ArrayList<>();
    private final Map<Integer, Replica> replicas = new HashMap<>();
    private boolean hasUnmodeledEvents;

    /** Creates an empty recorder. */
    public TraceRecorder() {}

    /** Returns the trace listener for a node, shared by all of its incarnations. */
    public RaftTrace traceFor(int nodeId) {
        return replica(nodeId);
    }

    private Replica replica(int nodeId) {
        return replicas.computeIfAbsent(nodeId, Replica::new);
    }

    /** Records that a sync made the given number of operations durable. Call this before notifying the replica. */
    public void synced(int nodeId, int operations) {
        replica(nodeId).open("force", Map.of("count", Integer.toString(operations)), null);
    }

    /**
     * Records a crash, with the number of unsynced operations that survived and the recovered log. Call this before
     * constructing the new replica.
     */
    public void restarting(int nodeId, int survivors, RaftLog recovered) {
        replica(nodeId).restarting(survivors, recovered);
    }

    /** Returns the number of events, including open ones. */
    public int count() {
        return events.size();
    }

    /** Closes all open events and returns the trace. */
    public List<TraceEvent> finish() {
        if (hasUnmodeledEvents) {
            throw new IllegalStateException("trace contains snapshots, which the specification does not model");
        }
        replicas.values().forEach(Replica::close);
        return List.copyOf(events);
    }

    /** Records the events of one replica across all of its incarnations. */
    private final class Replica implements RaftTrace {
        private final int nodeId;
        private final List<Long> terms = new ArrayList<>();
        private String role = "follower";
        private long term;
        private int vote = -1;
        private long commit;
        private long durable;
        private int openEventIndex = -1;
        private int survivors = -1;

        Replica(int nodeId) {
            this.nodeId = nodeId;
        }

        private void open(String action, Map<String, String> fields, TraceMessage message) {
            close();
            openEventIndex = events.size();
            events.add(new TraceEvent(action, nodeId, fields, message, List.of(), view()));
        }

        private void close() {
            if (openEventIndex >= 0) {
                events.set(openEventIndex, events.get(openEventIndex).withView(view()));
                openEventIndex = -1;
            }
        }

        private TraceEvent.View view() {
            long lastTerm = terms.isEmpty() ? 0 : terms.getLast();
            return new TraceEvent.View(role, term, vote, commit, terms.size(), lastTerm, durable);
        }

        void restarting(int survivingOperations, RaftLog recovered) {
            close();
            survivors = survivingOperations;
            terms.clear();
            for (long i = 1; i <= recovered.lastIndex(); i++) {
                terms.add(recovered.termAt(i));
            }
        }

        @Override
        public void started(long newTerm, int votedFor, long commitIndex, long lastIndex, long lastTerm) {
            if (survivors >= 0) {
                open("restart", Map.of("survivors", Integer.toString(survivors)), null);
                survivors = -1;
            } else if (newTerm != 0 || lastIndex != 0) {
                throw new IllegalStateException("the first incarnation must start with empty storage");
            }
            role = "follower";
            term = newTerm;
            vote = votedFor;
            commit = commitIndex;
            durable = lastIndex;
        }

        @Override
        public void received(DirectBuffer message, int offset, int length) {
            if (TraceMessage.isIgnored(message, offset)) {
                return;
            }
            TraceMessage decoded = TraceMessage.decode(nodeId, message, offset);
            hasUnmodeledEvents |= decoded == null;
            open("receive", Map.of(), decoded);
        }

        @Override
        public void sent(int toNodeId, DirectBuffer message, int offset, int length) {
            if (TraceMessage.isIgnored(message, offset)) {
                return;
            }
            TraceMessage decoded = TraceMessage.decode(toNodeId, message, offset);
            if (decoded == null) {
                hasUnmodeledEvents = true;
            } else if (decoded.hasOperator("AppendRequest")) {
                open("append", Map.of(), decoded);
                events.get(openEventIndex).sent().add(decoded);
            } else if (decoded.hasOperator("TimeoutNow")) {
                open("ask", Map.of(), decoded);
                events.get(openEventIndex).sent().add(decoded);
            } else {
                events.get(openEventIndex).sent().add(decoded);
            }
        }

        @Override
        public void heartbeatReceived(
                boolean isResponse, int fromNodeId, long heartbeatTerm, long index, long indexTerm) {
            open(
                    "receive",
                    Map.of(),
                    TraceMessage.heartbeat(isResponse, fromNodeId, nodeId, heartbeatTerm, index, indexTerm));
        }

        @Override
        public void heartbeatSent(boolean isResponse, int toNodeId, long heartbeatTerm, long index, long indexTerm) {
            TraceMessage heartbeat =
                    TraceMessage.heartbeat(isResponse, nodeId, toNodeId, heartbeatTerm, index, indexTerm);
            if (!isResponse) {
                open("heartbeat", Map.of(), heartbeat);
            } else if (!events.get(openEventIndex).receives("Heartbeat")) {
                // This is a wake-up rather than a response. The specification orders it before the message that woke
                // the follower.
                events.add(
                        openEventIndex++,
                        new TraceEvent("speakUp", nodeId, Map.of(), heartbeat, List.of(heartbeat), view()));
                return;
            }
            events.get(openEventIndex).sent().add(heartbeat);
        }

        @Override
        public void roleChanged(Role newRole, long newTerm, int leaderNodeId, RoleReason reason) {
            switch (newRole) {
                case PRE_CANDIDATE -> open("preCandidate", Map.of(), null);
                case CANDIDATE ->
                    open("candidate", Map.of("transfer", reason == RoleReason.TRANSFER ? "TRUE" : "FALSE"), null);
                case LEADER -> open("leader", Map.of(), null);
                case FOLLOWER -> {
                    // The specification does not model a follower's current leader.
                    if (reason != RoleReason.NEWER_TERM
                            && reason != RoleReason.LEADER_DISCOVERED
                            && reason != RoleReason.LEADER_STOPPED) {
                        open("stepDown", Map.of(), null);
                    }
                }
            }
            role = switch (newRole) {
                case FOLLOWER -> "follower";
                case PRE_CANDIDATE -> "preCandidate";
                case CANDIDATE -> "candidate";
                case LEADER -> "leader";
            };
        }

        @Override
        public void hardStateStaged(long newTerm, int votedFor, long commitIndex) {
            if (newTerm == term && votedFor == vote) {
                open("hint", Map.of(), null);
            }
            term = newTerm;
            vote = votedFor;
        }

        @Override
        public void appended(long index, long entryTerm, short type, DirectBuffer payload, int offset, int length) {
            boolean isNoOp = type == EntryType.NO_OP.value();
            if (role.equals("leader") && type == EntryType.CONFIGURATION.value()) {
                String members = "Members(" + TraceMessage.members(payload, offset, length) + ")";
                open("configuration", Map.of("members", members), null);
            } else if (role.equals("leader")
                    && !(isNoOp && events.get(openEventIndex).is("leader"))) {
                String command = Integer.toString(TraceMessage.command(payload, offset, length));
                open("command", Map.of("command", command), null);
            }
            if (index != terms.size() + 1) {
                throw new IllegalStateException("appended " + index + " after " + terms.size());
            }
            terms.add(entryTerm);
        }

        @Override
        public void truncatedFrom(long index) {
            terms.subList((int) index - 1, terms.size()).clear();
            durable = Math.min(durable, index - 1);
        }

        @Override
        public void durableTo(long index) {
            durable = index;
        }

        @Override
        public void committedTo(long index) {
            if (index != commit && role.equals("leader")) {
                open("commit", Map.of(), null);
            }
            commit = index;
        }

        @Override
        public void snapshotInstalled(long index, long snapshotTerm) {
            hasUnmodeledEvents = true;
        }

        @Override
        public void compactedTo(long index) {
            hasUnmodeledEvents = true;
        }
    }
}
