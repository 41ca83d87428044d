package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.core.RaftTiming;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A cluster of multi-group nodes with virtual time and a zero-latency network. Each step is one millisecond. */
final class GroupCluster implements AutoCloseable {
    static final long MS = 1_000_000;

    private final List<@Nullable GroupNode> nodes = new ArrayList<>();
    private final List<Integer> members;
    private final int groupCount;
    private final RaftTiming timing;
    private final Path directory;
    private final boolean[] linkDown;
    private final int[] incarnations;
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[512]);
    private final long[] unreachableCounts;
    private boolean reportsClosedPorts;
    private boolean downLinksReportClosed;
    private long frames;
    private long nowNs;
    private long pauseNs;

    GroupCluster(int size, int groupCount, RaftTiming timing, Path directory) {
        this.groupCount = groupCount;
        this.timing = timing;
        this.directory = directory;
        this.members = IntStream.range(0, size).boxed().toList();
        this.linkDown = new boolean[size * size];
        this.unreachableCounts = new long[size * size];
        this.incarnations = new int[size];
        for (int id : members) {
            nodes.add(null);
            start(id);
        }
    }

    /** Starts a node on its existing data directory. */
    void start(int id) {
        PeerSender sender = new PeerSender() {
            @Override
            public boolean send(int to, DirectBuffer message, int offset, int length) {
                return deliver(id, to, message, offset, length);
            }

            @Override
            public long portUnreachableCount(int to) {
                return reportsClosedPorts ? unreachableCounts[id * members.size() + to] : UNKNOWN;
            }
        };
        nodes.set(
                id,
                new GroupNode(
                        new GroupNode.Identity(id, members, ++incarnations[id]),
                        groupCount,
                        timing,
                        directory.resolve("n" + id),
                        this::readClock,
                        sender));
    }

    private long readClock() {
        long observedNs = nowNs;
        nowNs += pauseNs;
        pauseNs = 0;
        return observedNs;
    }

    /** Simulates a process pause immediately after the next clock read. */
    void pauseAfterNextClockRead(long newPauseNs) {
        pauseNs = newPauseNs;
    }

    private boolean deliver(int from, int to, DirectBuffer message, int offset, int length) {
        frames++;
        GroupNode target = nodes.get(to);
        int link = from * members.size() + to;
        if (target == null || linkDown[link]) {
            unreachableCounts[link] += !linkDown[link] || downLinksReportClosed ? 1 : 0;
            return true;
        }
        if (FrameValidator.validate(message, offset, length) != ErrorCode.OK) {
            throw new AssertionError("node " + from + " sent a malformed frame");
        }
        return target.inbound.offerRaft(0, message, offset, length);
    }

    /**
     * Enables port-unreachable errors for frames sent to stopped nodes, and optionally for frames sent over links
     * that are down.
     */
    void reportClosedPorts(boolean includeDownLinks) {
        reportsClosedPorts = true;
        downLinksReportClosed = includeDownLinks;
    }

    /** Stops a node without syncing its journal. */
    void kill(int id) {
        node(id).close();
        nodes.set(id, null);
    }

    /** Breaks or restores one direction of a link. */
    void setLinkDown(int from, int to, boolean down) {
        linkDown[from * members.size() + to] = down;
    }

    /** Breaks or restores all links of a node in both directions. */
    void isolate(int id, boolean down) {
        for (int other : members) {
            setLinkDown(id, other, down);
            setLinkDown(other, id, down);
        }
    }

    GroupNode node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    List<GroupNode> runningNodes() {
        return nodes.stream().filter(Objects::nonNull).toList();
    }

    long frames() {
        return frames;
    }

    long nowNs() {
        return nowNs;
    }

    void run(int ms) throws Exception {
        for (int i = 0; i < ms; i++) {
            nowNs += MS;
            for (int id = 0; id < nodes.size(); id++) {
                GroupNode node = nodes.get(id);
                if (node != null && nowNs >= node.pausedUntilNs) {
                    node.step();
                }
            }
        }
    }

    /** Returns the group's leader if it has applied the first entry of its term, otherwise null. */
    @Nullable
    GroupNode leaderOf(int slot) {
        GroupNode leader = null;
        for (GroupNode node : nodes) {
            if (node != null && node.isLeader(slot)) {
                GroupSlot group = node.groups.at(slot);
                boolean ready = group.applied().get() >= group.status().readyIndex();
                boolean newer = leader == null
                        || group.status().term()
                                > leader.groups.at(slot).status().term();
                leader = ready && newer ? node : leader;
            }
        }
        return leader;
    }

    /** Runs until every group has a leader; returns the milliseconds it took. */
    int awaitLeaders(int withinMs) throws Exception {
        for (int ms = 0; ms < withinMs; ms++) {
            if (IntStream.range(0, groupCount).allMatch(slot -> leaderOf(slot) != null)) {
                return ms;
            }
            run(1);
        }
        long leaderless = IntStream.range(0, groupCount)
                .filter(slot -> leaderOf(slot) == null)
                .count();
        throw new AssertionError(leaderless + " groups have no leader after " + withinMs + " ms of virtual time");
    }

    void propose(int slot, int length) {
        GroupNode leader = leaderOf(slot);
        if (leader == null) {
            throw new AssertionError("no leader of slot " + slot);
        }
        propose(leader, slot, length);
    }

    void propose(GroupNode leader, int slot, int length) {
        if (!leader.inbound.offerProposal(GroupNode.groupId(slot), 1, slot, body, 0, length)) {
            throw new AssertionError("the ring is full");
        }
    }

    void read(GroupNode node, int slot, long correlationId) {
        int length = body.putStringWithoutLengthAscii(0, "r" + correlationId);
        assertThat(node.inbound.offerRead(
                        GroupNode.groupId(slot), 1, correlationId, ReadConsistency.LINEARIZABLE, 0, body, 0, length))
                .isTrue();
    }

    /** Proposes one command to every group, stepping periodically to drain the ring. */
    void proposeToAll() throws Exception {
        for (int slot = 0; slot < groupCount; slot++) {
            propose(slot, 64);
            if (slot % 256 == 255) {
                run(1);
            }
        }
    }

    @Override
    public void close() {
        runningNodes().forEach(GroupNode::close);
    }
}
