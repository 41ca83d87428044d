package io.grape.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.table.FirstTable;
import io.grape.store.request.Requests;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A single-threaded test cluster with a simulated clock. Each {@link #turn} advances the clock by one millisecond. */
final class PlacementCluster implements AutoCloseable {
    static final int SHARDS = 16;

    private static final long STEP_NS = 1_000_000;
    private static final long PATIENCE_NS = 120_000_000_000L;

    private final Path directory;
    private final List<Integer> founders;
    private final PlacementRules rules;
    private final ShardTable firstTable;
    private final boolean isAutomatic;
    private final Map<Integer, PlacementNode> running = new TreeMap<>();
    private final Map<Integer, Integer> disks = new HashMap<>();
    private final List<Sent> network = new ArrayList<>();
    private final Requests requests = new Requests();
    private long nowNs = 1;
    private long incarnation;
    private long sequence;

    private record Sent(int from, int to, byte[] message) {}

    PlacementCluster(Path directory, int founders, int groups, PlacementRules rules) {
        this(directory, founders, groups, rules, false);
    }

    /** Creates a cluster, optionally with automatic rebalancing. */
    PlacementCluster(Path directory, int founders, int groups, PlacementRules rules, boolean isAutomatic) {
        this.isAutomatic = isAutomatic;
        this.directory = directory;
        this.founders = IntStream.rangeClosed(1, founders).boxed().toList();
        this.rules = rules;
        this.firstTable = FirstTable.of(SHARDS, groups, this.founders);
        this.founders.forEach(this::start);
    }

    boolean isAutomatic() {
        return isAutomatic;
    }

    void start(int nodeId) {
        running.put(nodeId, new PlacementNode(nodeId, this, founders, rules));
    }

    void kill(int nodeId) {
        PlacementNode node = running.remove(nodeId);
        if (node != null) {
            node.kill();
        }
    }

    boolean runs(int nodeId) {
        return running.containsKey(nodeId);
    }

    /** Gives the node an empty data directory and a new storage id for its next start. */
    void replaceDisk(int nodeId) {
        disks.merge(nodeId, 1, Integer::sum);
    }

    long diskId(int nodeId) {
        return nodeId + 1L + 1_000L * disks.getOrDefault(nodeId, 0);
    }

    Path directory(int nodeId) {
        return directory.resolve("n" + diskId(nodeId));
    }

    ShardTable firstTable() {
        return firstTable;
    }

    long nowNs() {
        return nowNs;
    }

    long nextIncarnation() {
        return ++incarnation;
    }

    boolean send(int from, int to, DirectBuffer message, int offset, int length) {
        byte[] copy = new byte[length];
        message.getBytes(offset, copy);
        network.add(new Sent(from, to, copy));
        return true;
    }

    void turn() throws Exception {
        nowNs += STEP_NS;
        List<Sent> now = new ArrayList<>(network);
        network.clear();
        for (Sent message : now) {
            PlacementNode to = running.get(message.to());
            if (to != null && running.containsKey(message.from())) {
                assertThat(to.receive(new UnsafeBuffer(message.message()), message.message().length))
                        .isTrue();
            }
        }
        for (PlacementNode node : running.values()) {
            node.turn(nowNs);
        }
    }

    void run(String what, BooleanSupplier until) throws Exception {
        long deadlineNs = nowNs + PATIENCE_NS;
        while (!until.getAsBoolean()) {
            assertThat(nowNs).as("timed out waiting for %s; %s", what, this).isLessThan(deadlineNs);
            turn();
        }
    }

    void pass(int milliseconds) throws Exception {
        for (int i = 0; i < milliseconds; i++) {
            turn();
        }
    }

    /** Returns the node that leads a group, or -1. */
    int leader(int groupId) {
        return running.values().stream()
                .filter(node -> leads(node.raft(groupId)))
                .mapToInt(PlacementNode::nodeId)
                .findFirst()
                .orElse(-1);
    }

    private static boolean leads(RaftGroup group) {
        return group.role() == Role.LEADER && group.commitIndex() >= group.termStartIndex();
    }

    PlacementNode at(int nodeId) {
        return Objects.requireNonNull(running.get(nodeId), "node " + nodeId + " is not running");
    }

    /** Waits for a metadata leader that has applied the entries of earlier terms, and returns it. */
    PlacementNode decider() throws Exception {
        run("a metadata leader", () -> {
            int leader = leader(0);
            return leader > 0 && at(leader).applied(0) >= at(leader).raft(0).termStartIndex();
        });
        return at(leader(0));
    }

    GroupReplicas told(int groupId) throws Exception {
        return Objects.requireNonNull(decider().cluster().replicas().of(groupId));
    }

    /** Retries a proposal until it is applied, since a leader change may drop it. */
    void ask(String what, Wish wish, BooleanSupplier seen) throws Exception {
        long nextNs = nowNs;
        while (!seen.getAsBoolean()) {
            if (nowNs >= nextNs) {
                wish.propose(decider().commands());
                nextNs = nowNs + 500 * STEP_NS;
            }
            turn();
        }
        assertThat(what).isNotEmpty();
    }

    /** Proposes a placement command. */
    interface Wish {
        void propose(PlacementCommands commands) throws Exception;
    }

    /** Adds a node, or removes it if the endpoint is empty. */
    void changeNode(int nodeId, String endpoint, boolean isForced) throws Exception {
        boolean joins = !endpoint.isEmpty();
        while (decider().cluster().nodes().contains(nodeId) != joins) {
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
            ChangeNodeEncoder change = new ChangeNodeEncoder()
                    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .sessionId(-1)
                    .correlationId(1)
                    .clientId(5)
                    .sequence(++sequence)
                    .acknowledgedThrough(sequence - 1)
                    .knownIndex(0)
                    .nodeId(nodeId)
                    .isForced(isForced ? BooleanType.TRUE : BooleanType.FALSE)
                    .endpoint(endpoint);
            decider().propose(0, buffer, MessageHeaderEncoder.ENCODED_LENGTH + change.encodedLength());
            pass(300);
        }
    }

    /**
     * Returns the voters according to the group's leader, or an empty list if there is no leader or a change is in
     * progress.
     */
    List<Integer> voters(int groupId) {
        int leader = leader(groupId);
        List<Integer> voters = new ArrayList<>();
        if (leader > 0 && !at(leader).raft(groupId).isMembershipChanging()) {
            Membership members = at(leader).raft(groupId).membership();
            for (int i = 0; i < members.incomingCount(); i++) {
                voters.add(members.incoming(i));
            }
        }
        return voters;
    }

    /** Asserts that the group commits a new entry and applies it on every running voter. */
    void assertWorks(int groupId) throws Exception {
        run("a leader of group " + groupId, () -> leader(groupId) > 0);
        PlacementNode leader = at(leader(groupId));
        long before = leader.applied(groupId);
        requests.timeAdvance(1, 1_000_000);
        leader.propose(groupId, requests.buffer(), requests.length());
        run(
                "group " + groupId + " to commit",
                () -> voters(groupId).stream().filter(this::runs).allMatch(node -> at(node).applied(groupId) > before));
    }

    /** Returns whether every group's reported membership matches its target. */
    boolean isSettled() {
        int leader = leader(0);
        return leader > 0 && at(leader).cluster().replicas().groups().stream().allMatch(GroupReplicas::isSettled);
    }

    /** Asserts that all running members have the same metadata state at the same applied index. */
    void assertSameRecord() throws Exception {
        PlacementNode decider = decider();
        run(
                "all members to apply the metadata log",
                () -> running.values().stream()
                        .filter(node -> decider.raft(0).membership().isMember(node.nodeId()))
                        .allMatch(node -> node.applied(0) == decider.applied(0)));
        TreeSet<Long> hashes = new TreeSet<>();
        running.values().stream()
                .filter(node -> decider.raft(0).membership().isMember(node.nodeId()))
                .forEach(node -> hashes.add(node.cluster().hash()));
        assertThat(hashes).hasSize(1);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (PlacementNode node : running.values()) {
            text.append("\nnode ")
                    .append(node.nodeId())
                    .append(": ")
                    .append(node.cluster().replicas());
            for (int groupId = 0; groupId <= rules.maxGroups(); groupId++) {
                RaftGroup raft = node.raft(groupId);
                text.append("\n  group ").append(groupId).append(' ').append(raft.role());
                text.append(" term ").append(raft.term()).append(' ').append(raft.membership());
                text.append(" log ")
                        .append(raft.lastIndex())
                        .append(" committed ")
                        .append(raft.commitIndex());
            }
        }
        return text.toString();
    }

    @Override
    public void close() {
        running.values().forEach(PlacementNode::kill);
        running.clear();
    }
}
