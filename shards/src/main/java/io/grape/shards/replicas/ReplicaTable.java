package io.grape.shards.replicas;

import static io.grape.shards.legacy.OldReplicaTables.VERSION_WITHOUT_LAYOUT;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.ByteCursor;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The desired and reported replica placement of all data groups, stored in the metadata group's replicated state.
 * Only committed commands modify the table, and a command whose preconditions do not hold is ignored.
 *
 * <p>Assignments use optimistic concurrency control: a command carries the configuration index that its proposer
 * read, and is ignored if the group's leader has since reported a different one.
 *
 * <pre>
 * Replicas v3, little-endian
 * offset  size  field    meaning
 *      0     4  version  3; or 2, which 0.4 can read, if the layout is automatic and there are no non-voters
 *      4     4  groups   number of groups, which follow in ascending id order
 *      +     *  group    int groupId, int homeNodeId, int phase, int pinned, long configurationIndex, then
 *                        desiredVoters, voters, learners and formerTargets, each as int count and int node ids
 *      +     4  drains   number of drains, which follow in ascending node id order
 *      +    12  drain    int nodeId, int targetNodeId, int automatic
 *      +     4  layout   since v3: code of the Layout
 *      +     *  copies   since v3: per group, desiredNonVoters and nonVoters
 * </pre>
 *
 * <p>Confined to the apply thread.
 */
public final class ReplicaTable {
    /** Maximum number of voters in a group. */
    public static final int MAX_VOTERS = 9;

    private static final int VERSION = 3;
    private static final int METADATA_GROUP_ID = 0;

    private final TreeMap<Integer, GroupReplicas> groups = new TreeMap<>();
    private final TreeMap<Integer, Drain> drains = new TreeMap<>();
    private Layout layout = Layout.AUTOMATIC;

    /** Creates a table of the shard table's data groups, with home nodes assigned round-robin. */
    public ReplicaTable(ShardTable initialTable) {
        for (ShardGroup group : initialTable.groups()) {
            if (group.groupId() != METADATA_GROUP_ID && !group.members().isEmpty()) {
                List<Integer> members = group.members().stream().sorted().toList();
                int home = members.get((group.groupId() - 1) % members.size());
                put(GroupReplicas.unreported(group.groupId(), home, GroupPhase.SERVING, members));
            }
        }
    }

    private void put(GroupReplicas group) {
        groups.put(group.groupId(), group);
    }

    /** Returns the group with this id, or null if it does not exist. */
    public @Nullable GroupReplicas get(int groupId) {
        return groups.get(groupId);
    }

    /** Returns all groups in ascending id order. */
    public List<GroupReplicas> groups() {
        return List.copyOf(groups.values());
    }

    /** Returns the active drains in ascending node id order. */
    public List<Drain> drains() {
        return List.copyOf(drains.values());
    }

    /** Returns how the cluster divides its data. */
    public Layout layout() {
        return layout;
    }

    /** Records the layout that the planners work towards, and returns whether it has changed. */
    public boolean setLayout(Layout next) {
        boolean isChange = layout != next;
        layout = next;
        return isChange;
    }

    /** Like {@link #assign}, but sets the nodes that should hold a copy without a vote. Desired voters are ignored. */
    public boolean assignNonVoters(int groupId, long expectedIndex, List<Integer> nodes) {
        GroupReplicas group = getUnlessLost(groupId);
        return group != null
                && group.configurationIndex() == expectedIndex
                && (nodes.isEmpty() || isValidVoterSet(nodes))
                && replace(group, group.withDesiredNonVoters(nodes));
    }

    /**
     * Sets a group's desired voters.
     *
     * @param expectedIndex configuration index that the proposer read
     * @param nodes 1 to {@link #MAX_VOTERS} distinct node ids
     * @param pinned whether an operator requested this placement
     * @return whether the table changed
     */
    public boolean assign(int groupId, long expectedIndex, List<Integer> nodes, boolean pinned) {
        GroupReplicas group = getUnlessLost(groupId);
        if (group == null || group.configurationIndex() != expectedIndex || !isValidVoterSet(nodes)) {
            return false;
        }
        return replace(group, group.withDesiredVoters(nodes, pinned));
    }

    private @Nullable GroupReplicas getUnlessLost(int groupId) {
        GroupReplicas group = groups.get(groupId);
        return group == null || group.phase() == GroupPhase.LOST ? null : group;
    }

    private static boolean isValidVoterSet(List<Integer> nodes) {
        return !nodes.isEmpty() && nodes.size() <= MAX_VOTERS && new HashSet<>(nodes).size() == nodes.size();
    }

    /**
     * Records the membership reported by a group's leader. A forming group starts serving once its membership
     * converges.
     *
     * @param index configuration index; the report is ignored unless it exceeds the recorded one, or equals it and adds
     *     a non-voter
     * @param nonVoters the learners that have caught up as non-voters
     * @return whether the table changed
     */
    public boolean reportMembers(
            int groupId, long index, List<Integer> voters, List<Integer> learners, List<Integer> nonVoters) {
        GroupReplicas group = getUnlessLost(groupId);
        if (group == null || index < group.configurationIndex() || !isValidVoterSet(voters)) {
            return false;
        }
        Set<Integer> caughtUp = new HashSet<>(nonVoters);
        if (index == group.configurationIndex()) {
            if (group.nonVoters().containsAll(caughtUp)) {
                return false;
            }
            caughtUp.addAll(group.nonVoters());
        }
        return replace(
                group, activateIfConverged(group.withReportedMembers(index, voters, learners, List.copyOf(caughtUp))));
    }

    private static GroupReplicas activateIfConverged(GroupReplicas group) {
        return group.phase() == GroupPhase.FORMING && group.isConverged() ? group.withPhase(GroupPhase.SERVING) : group;
    }

    /** Starts a drain or changes its target. An automatic drain never overrides a manual one. */
    public boolean drain(Drain drain) {
        boolean isIgnored =
                drain.nodeId() == drain.targetNodeId() || (drain.isAutomatic() && hasManualDrain(drain.nodeId()));
        return !isIgnored && !drain.equals(drains.put(drain.nodeId(), drain));
    }

    private boolean hasManualDrain(int nodeId) {
        Drain drain = drains.get(nodeId);
        return drain != null && !drain.isAutomatic();
    }

    /** Cancels a drain, making the node eligible for replicas again. */
    public boolean cancelDrain(int nodeId) {
        return drains.remove(nodeId) != null;
    }

    /** Cancels the automatic drain of a node that is reachable again. A manual drain is unaffected. */
    public boolean endAutomaticDrain(int nodeId) {
        return !hasManualDrain(nodeId) && cancelDrain(nodeId);
    }

    /**
     * Creates a group with the next unused id, or reuses a parked group.
     *
     * @param nodes desired voters, which must include the home node
     * @return false if the command was ignored
     */
    public boolean create(int groupId, int home, List<Integer> nodes) {
        if (!nodes.contains(home) || !isValidVoterSet(nodes)) {
            return false;
        }
        GroupReplicas parked = groups.get(groupId);
        if (parked != null) {
            return parked.phase() == GroupPhase.PARKED
                    && replace(
                            parked,
                            activateIfConverged(
                                    parked.withDesiredVoters(nodes, false).withHome(home, GroupPhase.FORMING)));
        }
        boolean isNextId =
                groupId == (groups.isEmpty() ? METADATA_GROUP_ID : groups.lastKey()) + 1 && groupId <= Short.MAX_VALUE;
        if (isNextId) {
            put(GroupReplicas.unreported(groupId, home, GroupPhase.FORMING, nodes));
        }
        return isNextId;
    }

    /** Gives a serving group a new home node that has none, if the old home has another group or no other is serving. */
    public boolean adopt(int groupId, int home) {
        GroupReplicas group = groups.get(groupId);
        return group != null
                && group.phase() == GroupPhase.SERVING
                && (servingGroups(group.homeNodeId()) > 1 || !hasOtherServingGroup(groupId))
                && servingGroups(home) == 0
                && replace(group, group.withHome(home, GroupPhase.SERVING));
    }

    private long servingGroups(int home) {
        return groups.values().stream()
                .filter(group -> group.phase() == GroupPhase.SERVING && group.homeNodeId() == home)
                .count();
    }

    /** Marks a group as retiring so that its shards migrate away. At least one other group must be serving. */
    public boolean retire(int groupId) {
        return hasOtherServingGroup(groupId) && transition(groupId, GroupPhase.SERVING, GroupPhase.RETIRING);
    }

    private boolean hasOtherServingGroup(int groupId) {
        return groups.values().stream()
                .anyMatch(other -> other.groupId() != groupId && other.phase() == GroupPhase.SERVING);
    }

    /** Returns a retiring group to the serving phase. */
    public boolean resume(int groupId) {
        return transition(groupId, GroupPhase.RETIRING, GroupPhase.SERVING);
    }

    /**
     * Parks a group for later reuse. The caller must check that it owns no shards and has no active migrations. A
     * group that has never reported cannot be parked: whether it was bootstrapped is unknown, so reusing its id is
     * unsafe.
     */
    public boolean park(int groupId) {
        GroupReplicas group = groups.get(groupId);
        return group != null
                && group.isReported()
                && (transition(groupId, GroupPhase.RETIRING, GroupPhase.PARKED)
                        || transition(groupId, GroupPhase.FORMING, GroupPhase.PARKED));
    }

    /**
     * Marks a forming or parked group as lost because it has no quorum or may never have been bootstrapped.
     *
     * @param expectedIndex configuration index that the proposer read
     * @return false if the command was ignored
     */
    public boolean abandon(int groupId, long expectedIndex) {
        GroupReplicas group = groups.get(groupId);
        return group != null
                && (group.phase() == GroupPhase.FORMING || group.phase() == GroupPhase.PARKED)
                && group.configurationIndex() == expectedIndex
                && replace(group, group.asLost());
    }

    /**
     * Records the membership of a restored cluster. A group keeps its desired voters if all of them were restored, and
     * is lost if the surviving node does not contain it. The survivor becomes the home of the other nodes' groups, which
     * would otherwise be retired.
     *
     * @param voters the voters of every restored group
     * @param checkpointIndexes checkpoint index of each restored group, by group id
     */
    public void restore(List<Integer> voters, Map<Integer, Long> checkpointIndexes) {
        for (GroupReplicas group : groups()) {
            Long index = checkpointIndexes.get(group.groupId());
            if (index == null || group.phase() == GroupPhase.LOST) {
                put(group.asLost());
                continue;
            }
            boolean keepsTarget = voters.containsAll(group.desiredVoters());
            int home = voters.contains(group.homeNodeId()) ? group.homeNodeId() : voters.getFirst();
            List<Integer> desired = keepsTarget ? group.desiredVoters() : voters;
            put(activateIfConverged(GroupReplicas.unreported(group.groupId(), home, group.phase(), desired)
                    .withDesiredVoters(desired, keepsTarget && group.isPinned())
                    .withReportedMembers(index, voters, List.of(), List.of())));
        }
    }

    private boolean transition(int groupId, GroupPhase from, GroupPhase to) {
        GroupReplicas group = groups.get(groupId);
        return group != null && group.phase() == from && replace(group, group.withPhase(to));
    }

    private boolean replace(GroupReplicas before, GroupReplicas after) {
        put(after);
        return !after.equals(before);
    }

    /** Serializes the table deterministically. */
    public byte[] encode() {
        ByteCursor out = new ByteCursor();
        boolean hasLayout = layout != Layout.AUTOMATIC
                || groups.values().stream()
                        .anyMatch(group -> !group.desiredNonVoters().isEmpty()
                                || !group.nonVoters().isEmpty());
        out.putInt(hasLayout ? VERSION : VERSION_WITHOUT_LAYOUT).putInt(groups.size());
        for (GroupReplicas group : groups.values()) {
            out.putInt(group.groupId())
                    .putInt(group.homeNodeId())
                    .putInt(group.phase().code())
                    .putInt(group.isPinned() ? 1 : 0)
                    .putLong(group.configurationIndex());
            putNodes(out, group.desiredVoters());
            putNodes(out, group.voters());
            putNodes(out, group.learners());
            putNodes(out, group.formerTargets());
        }
        out.putInt(drains.size());
        for (Drain drain : drains.values()) {
            out.putInt(drain.nodeId()).putInt(drain.targetNodeId()).putInt(drain.isAutomatic() ? 1 : 0);
        }
        if (hasLayout) {
            out.putInt(layout.code());
            for (GroupReplicas group : groups.values()) {
                putNodes(out, group.desiredNonVoters());
                putNodes(out, group.nonVoters());
            }
        }
        return out.toArray();
    }

    /**
     * Replaces the contents with state written by {@link #encode}.
     *
     * @param in little-endian buffer; its position is advanced past the table
     * @throws IllegalArgumentException if the input is malformed or has an unsupported version
     */
    public void decode(ByteBuffer in) {
        try {
            readFrom(in);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("replica table is truncated at offset " + in.position(), e);
        }
    }

    private void readFrom(ByteBuffer in) {
        int version = in.getInt();
        if (version != VERSION && version != VERSION_WITHOUT_LAYOUT) {
            throw new IllegalArgumentException(
                    "unsupported replica table format version " + version + ", expected " + VERSION);
        }
        List<GroupReplicas> decodedGroups = new ArrayList<>();
        int groupCount = readCount(in);
        for (int i = 0; i < groupCount; i++) {
            int groupId = in.getInt();
            int home = in.getInt();
            GroupPhase phase = GroupPhase.of(in.getInt());
            boolean pinned = in.getInt() == 1;
            long index = in.getLong();
            decodedGroups.add(new GroupReplicas(
                    groupId,
                    home,
                    phase,
                    pinned,
                    readNodes(in),
                    index,
                    readNodes(in),
                    readNodes(in),
                    readNodes(in),
                    List.of(),
                    List.of()));
        }
        List<Drain> decodedDrains = new ArrayList<>();
        int drainCount = readCount(in);
        for (int i = 0; i < drainCount; i++) {
            decodedDrains.add(new Drain(in.getInt(), in.getInt(), in.getInt() == 1));
        }
        Layout decodedLayout = Layout.AUTOMATIC;
        if (version == VERSION) {
            decodedLayout = Layout.of(in.getInt());
            decodedGroups.replaceAll(group -> group.withNonVoters(readNodes(in), readNodes(in)));
        }
        layout = decodedLayout;
        groups.clear();
        drains.clear();
        decodedGroups.forEach(this::put);
        decodedDrains.forEach(drain -> drains.put(drain.nodeId(), drain));
    }

    private static int readCount(ByteBuffer in) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / Integer.BYTES) {
            throw new IllegalArgumentException("replica table is corrupt: it declares " + count + " entries, but "
                    + in.remaining() + " bytes remain");
        }
        return count;
    }

    private static List<Integer> readNodes(ByteBuffer in) {
        int count = readCount(in);
        List<Integer> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(in.getInt());
        }
        return nodes;
    }

    private static void putNodes(ByteCursor out, List<Integer> nodes) {
        out.putInt(nodes.size());
        nodes.forEach(out::putInt);
    }
}
