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
public final class ReplicaLog {
    /** Sentinel for an absent node id. */
    public static final int NOBODY = -1;

    private final List<Integer> founders;
    private final Consumer<ReplicaEvent> listener;
    private final Map<Integer, Voters> voters = new HashMap<>();
    private final Map<Integer, Move> moves = new HashMap<>();
    private final Set<Seen> seen = new HashSet<>();

    /**
     * A replica move implied by a group's latest assignment.
     *
     * @param wish index of the assignment in the metadata log; 0 for events that are not moves
     * @param after index of the group's latest configuration at the time of the assignment
     * @param groupId group whose replica moves
     * @param from source node, or {@link #NOBODY}
     * @param to target node, or {@link #NOBODY}
     */
    public record Move(long wish, long after, int groupId, int from, int to) {}

    private record Voters(long index, List<Integer> nodes) {}

    private record Seen(long wish, int groupId, ReplicaStage stage, boolean isApplied) {}

    /**
     * Creates a tracker.
     *
     * @param founders initial voters of every group
     * @param listener called during a node's duty cycle
     */
    public ReplicaLog(List<Integer> founders, Consumer<ReplicaEvent> listener) {
        this.founders = List.copyOf(founders);
        this.listener = listener;
    }

    /** Returns whether an entry is a Raft configuration or a placement command. */
    public static boolean isOne(short entryType, DirectBuffer payload, int offset) {
        return entryType == EntryType.CONFIGURATION.value()
                || (entryType == EntryType.COMMAND.value()
                        && MoveCommand.templateOf(payload, offset) == PlacementCommandDecoder.TEMPLATE_ID);
    }

    /** Returns the most recently started move of each group. */
    public Collection<Move> moves() {
        return List.copyOf(moves.values());
    }

    /** Records that a node appended or applied an entry. Entries may be reported again after a restart. */
    public void saw(ReplicaEntry entry, boolean isApplied) {
        if (entry.type() == EntryType.CONFIGURATION.value()) {
            Membership members = ConfigurationCodec.decode(entry.payload(), entry.offset(), entry.length());
            if (members != null) {
                onMembers(entry, members, isApplied);
            }
        } else {
            PlacementCommandDecoder command = new PlacementCommandDecoder()
                    .wrapAndApplyHeader(entry.payload(), entry.offset(), new MessageHeaderDecoder());
            onCommand(entry, command, isApplied);
        }
    }

    /**
     * A log entry that satisfies {@link #isOne}.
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
    public void sawNoEntry(int nodeId, Move move, ReplicaStage stage) {
        note(nodeId, move, stage, false);
    }

    private void onMembers(ReplicaEntry entry, Membership members, boolean isApplied) {
        int groupId = entry.groupId();
        List<Integer> now = new ArrayList<>();
        for (int i = 0; i < members.incomingCount(); i++) {
            now.add(members.incoming(i));
        }
        if (!members.isJoint() && entry.index() >= known(groupId).index()) {
            voters.put(groupId, new Voters(entry.index(), now));
        }
        boolean isFounder = now.size() == 1 && members.learnerCount() == 0 && entry.index() == 1;
        if (isFounder) {
            note(entry.nodeId(), noMove(groupId, now.getFirst()), ReplicaStage.FOUND, isApplied);
        }
        Move move = moves.get(groupId);
        if (move == null || entry.index() <= move.after()) {
            return;
        }
        boolean isIn = move.to() == NOBODY || now.contains(move.to());
        boolean isOut = move.from() == NOBODY || !now.contains(move.from());
        if (members.isJoint()) {
            note(entry.nodeId(), move, ReplicaStage.JOINT, isApplied);
        } else if (move.to() != NOBODY && !isIn && members.isMember(move.to())) {
            note(entry.nodeId(), move, ReplicaStage.LEARN, isApplied);
        } else if (isIn && isOut) {
            note(entry.nodeId(), move, ReplicaStage.VOTE, isApplied);
        }
    }

    private Voters known(int groupId) {
        return voters.getOrDefault(groupId, new Voters(0, founders));
    }

    private static Move noMove(int groupId, int node) {
        return new Move(0, 0, groupId, NOBODY, node);
    }

    private void onCommand(ReplicaEntry entry, PlacementCommandDecoder command, boolean isApplied) {
        int nodeId = entry.nodeId();
        int groupId = command.groupId();
        switch (command.action()) {
            case WANT -> onWish(entry, groupId, nodes(command, ReplicaRole.WANTED), isApplied);
            case REPORT -> {
                List<Integer> members = nodes(command, ReplicaRole.VOTER);
                Move move = moves.get(groupId);
                boolean isDone = move != null
                        && entry.index() > move.wish()
                        && (move.to() == NOBODY || members.contains(move.to()))
                        && !members.contains(move.from());
                if (move != null && isDone) {
                    note(nodeId, move, ReplicaStage.REPORT, isApplied);
                }
            }
            case DRAIN ->
                note(nodeId, new Move(0, 0, 0, command.nodeId(), command.toNodeId()), ReplicaStage.DRAIN, isApplied);
            case CREATE_GROUP -> note(nodeId, noMove(groupId, command.nodeId()), ReplicaStage.CREATE, isApplied);
            case RETIRE_GROUP -> note(nodeId, noMove(groupId, NOBODY), ReplicaStage.RETIRE, isApplied);
            case PARK_GROUP -> note(nodeId, noMove(groupId, NOBODY), ReplicaStage.PARK, isApplied);
            default -> {}
        }
    }

    /** Starts tracking a move, unless the assignment repeats the previous one. */
    private void onWish(ReplicaEntry entry, int groupId, List<Integer> wanted, boolean isApplied) {
        Voters vote = known(groupId);
        Move last = moves.get(groupId);
        Move next =
                new Move(entry.index(), vote.index(), groupId, not(vote.nodes(), wanted), not(wanted, vote.nodes()));
        boolean isNewer = last == null || entry.index() > last.wish();
        boolean isSame = last != null && last.from() == next.from() && last.to() == next.to();
        if (!isApplied && isNewer && !isSame) {
            moves.put(groupId, next);
        }
        Move newest = moves.get(groupId);
        if (newest != null && newest.wish() == entry.index()) {
            note(entry.nodeId(), newest, ReplicaStage.WANT, isApplied);
        }
    }

    /** Returns the first of {@code nodes} that is not in {@code others}, or {@link #NOBODY}. */
    private static int not(List<Integer> nodes, List<Integer> others) {
        return nodes.stream().filter(node -> !others.contains(node)).findFirst().orElse(NOBODY);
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

    private void note(int nodeId, Move move, ReplicaStage stage, boolean isApplied) {
        if (seen.add(new Seen(move.wish(), move.groupId(), stage, isApplied))) {
            listener.accept(new ReplicaEvent(stage, isApplied, nodeId, move.groupId(), move.from(), move.to()));
        }
    }
}
