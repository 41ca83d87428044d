package io.grape.simulation.move;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Derives the progress of replica moves from log entries, and notifies a listener when each stage is first appended
 * and first applied. A move starts with an assignment in the metadata group; the data group's subsequent
 * configuration entries mark its progress.
 */
public final class ReplicaMoveTracker {
    /** Sentinel for an absent node id. */
    public static final int NO_NODE = -1;

    private final List<Integer> initialMembers;
    private final Consumer<ReplicaEvent> listener;
    private final Map<Integer, Voters> voters = new HashMap<>();
    private final Map<Integer, Move> moves = new HashMap<>();
    private final Set<Observation> observations = new HashSet<>();

    /**
     * A replica move implied by a group's latest assignment.
     *
     * @param assignmentIndex index of the assignment in the metadata log; 0 for events that are not moves
     * @param configurationIndex index of the group's latest configuration at the time of the assignment
     * @param groupId group whose replica moves
     * @param from source node, or {@link #NO_NODE}
     * @param to target node, or {@link #NO_NODE}
     */
    public record Move(long assignmentIndex, long configurationIndex, int groupId, int from, int to) {}

    private record Voters(long index, List<Integer> nodes) {}

    private record Observation(long assignmentIndex, int groupId, ReplicaStage stage, boolean isApplied) {}

    /**
     * Creates a tracker.
     *
     * @param initialMembers initial voters of every group
     * @param listener called during a node's duty cycle
     */
    public ReplicaMoveTracker(List<Integer> initialMembers, Consumer<ReplicaEvent> listener) {
        this.initialMembers = List.copyOf(initialMembers);
        this.listener = listener;
    }

    /** Returns whether an entry is a Raft configuration or a placement command. */
    public static boolean isPlacementEntry(short entryType, DirectBuffer payload, int offset) {
        return entryType == EntryType.CONFIGURATION.value()
                || (entryType == EntryType.COMMAND.value()
                        && LoggedMigrationCommand.templateOf(payload, offset) == PlacementCommandDecoder.TEMPLATE_ID);
    }

    /** Returns the most recently started move of each group. */
    public Collection<Move> moves() {
        return List.copyOf(moves.values());
    }

    /** Records that a node appended or applied an entry. Entries may be reported again after a restart. */
    public void onEntry(ReplicaEntry entry, boolean isApplied) {
        if (entry.type() == EntryType.CONFIGURATION.value()) {
            Membership members = ConfigurationCodec.decode(entry.payload(), entry.offset(), entry.length());
            if (members != null) {
                onConfiguration(entry, members, isApplied);
            }
        } else {
            PlacementCommandDecoder command = new PlacementCommandDecoder()
                    .wrapAndApplyHeader(entry.payload(), entry.offset(), new MessageHeaderDecoder());
            onCommand(entry, command, isApplied);
        }
    }

    /**
     * A log entry that satisfies {@link #isPlacementEntry}.
     *
     * @param nodeId node on which the entry was observed
     * @param groupId group whose log contains the entry
     * @param index log index
     * @param type entry type
     * @param payload entry content, valid only during the callback
     */
    public record ReplicaEntry(
            int nodeId, int groupId, long index, short type, DirectBuffer payload, int offset, int length) {}

    /** Records a stage that has no log entry. */
    public void onUnloggedStage(int nodeId, Move move, ReplicaStage stage) {
        observe(nodeId, move, stage, false);
    }

    private void onConfiguration(ReplicaEntry entry, Membership members, boolean isApplied) {
        int groupId = entry.groupId();
        List<Integer> incomingVoters = members.incomingVoters();
        if (!members.isJoint() && entry.index() >= currentVoters(groupId).index()) {
            voters.put(groupId, new Voters(entry.index(), incomingVoters));
        }
        boolean isBootstrap = incomingVoters.size() == 1 && members.learnerCount() == 0 && entry.index() == 1;
        if (isBootstrap) {
            observe(
                    entry.nodeId(),
                    placeholderMove(groupId, incomingVoters.getFirst()),
                    ReplicaStage.BOOTSTRAP,
                    isApplied);
        }
        Move move = moves.get(groupId);
        if (move == null || entry.index() <= move.configurationIndex()) {
            return;
        }
        boolean isTargetAdded = move.to() == NO_NODE || incomingVoters.contains(move.to());
        boolean isSourceRemoved = move.from() == NO_NODE || !incomingVoters.contains(move.from());
        if (members.isJoint()) {
            observe(entry.nodeId(), move, ReplicaStage.ENTER_JOINT, isApplied);
        } else if (move.to() != NO_NODE && !isTargetAdded && members.isMember(move.to())) {
            observe(entry.nodeId(), move, ReplicaStage.ADD_LEARNER, isApplied);
        } else if (isTargetAdded && isSourceRemoved) {
            observe(entry.nodeId(), move, ReplicaStage.LEAVE_JOINT, isApplied);
        }
    }

    private Voters currentVoters(int groupId) {
        return voters.getOrDefault(groupId, new Voters(0, initialMembers));
    }

    private static Move placeholderMove(int groupId, int node) {
        return new Move(0, 0, groupId, NO_NODE, node);
    }

    private void onCommand(ReplicaEntry entry, PlacementCommandDecoder command, boolean isApplied) {
        int nodeId = entry.nodeId();
        int groupId = command.groupId();
        switch (command.action()) {
            case ASSIGN -> onAssignment(entry, groupId, nodes(command, ReplicaRole.WANTED), isApplied);
            case REPORT -> {
                List<Integer> members = nodes(command, ReplicaRole.VOTER);
                Move move = moves.get(groupId);
                boolean isDone = move != null
                        && entry.index() > move.assignmentIndex()
                        && (move.to() == NO_NODE || members.contains(move.to()))
                        && !members.contains(move.from());
                if (move != null && isDone) {
                    observe(nodeId, move, ReplicaStage.REPORT, isApplied);
                }
            }
            case DRAIN ->
                observe(nodeId, new Move(0, 0, 0, command.nodeId(), command.toNodeId()), ReplicaStage.DRAIN, isApplied);
            case CREATE_GROUP ->
                observe(nodeId, placeholderMove(groupId, command.nodeId()), ReplicaStage.CREATE, isApplied);
            case RETIRE_GROUP -> observe(nodeId, placeholderMove(groupId, NO_NODE), ReplicaStage.RETIRE, isApplied);
            case PARK_GROUP -> observe(nodeId, placeholderMove(groupId, NO_NODE), ReplicaStage.PARK, isApplied);
            default -> {}
        }
    }

    /** Starts tracking a move, unless the assignment repeats the previous one. */
    private void onAssignment(ReplicaEntry entry, int groupId, List<Integer> targetNodes, boolean isApplied) {
        Voters current = currentVoters(groupId);
        Move last = moves.get(groupId);
        Move next = new Move(
                entry.index(),
                current.index(),
                groupId,
                firstNotIn(current.nodes(), targetNodes),
                firstNotIn(targetNodes, current.nodes()));
        boolean isNewer = last == null || entry.index() > last.assignmentIndex();
        boolean isSame = last != null && last.from() == next.from() && last.to() == next.to();
        if (!isApplied && isNewer && !isSame) {
            moves.put(groupId, next);
        }
        Move newest = moves.get(groupId);
        if (newest != null && newest.assignmentIndex() == entry.index()) {
            observe(entry.nodeId(), newest, ReplicaStage.ASSIGN, isApplied);
        }
    }

    /** Returns the first of {@code nodes} that is not in {@code others}, or {@link #NO_NODE}. */
    private static int firstNotIn(List<Integer> nodes, List<Integer> others) {
        return nodes.stream().filter(node -> !others.contains(node)).findFirst().orElse(NO_NODE);
    }

    private static List<Integer> nodes(PlacementCommandDecoder command, ReplicaRole role) {
        List<Integer> nodes = new ArrayList<>();
        for (PlacementCommandDecoder.NodesDecoder node : command.nodes()) {
            if (node.role() == role) {
                nodes.add(node.nodeId());
            }
        }
        return nodes;
    }

    private void observe(int nodeId, Move move, ReplicaStage stage, boolean isApplied) {
        if (observations.add(new Observation(move.assignmentIndex(), move.groupId(), stage, isApplied))) {
            listener.accept(new ReplicaEvent(stage, isApplied, nodeId, move.groupId(), move.from(), move.to()));
        }
    }
}
