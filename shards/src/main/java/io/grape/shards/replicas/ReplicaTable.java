package io.grape.shards.replicas;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Group 0's record of where the replicas of the data groups stand and should stand. Part of its replicated state: it is changed by
 * committed commands alone, and a command that does not apply changes nothing.
 *
 * <p>Each command about a group names the version of the group's members that its proposer saw; if the group's leader has reported
 * another one since, the command is void.
 *
 * <pre>
 * Replicas v2, little-endian; v1 had no nodes that were asked before
 * offset  size  field    meaning
 *      0     4  version  2
 *      4     4  groups   number, by ascending id
 *      +     *  group    int groupId, int home, int phase, int pinned, long configurationIndex,
 *                        then wanted, voters, learners and asked: int count, int nodeId for each
 *      +     4  drains   number, by ascending node
 *      +    12  drain    int nodeId, int to, int automatic
 * </pre>
 *
 * <p>Thread: the apply agent's.
 */
public final class ReplicaTable {
    /** Most voters of a group. */
    public static final int MAX_VOTERS = 9;

    private static final int VERSION = 2;
    private static final int VERSION_WITHOUT_ASKED = 1;
    private static final int METADATA = 0;

    private final TreeMap<Integer, GroupReplicas> groups = new TreeMap<>();
    private final TreeMap<Integer, Drain> drains = new TreeMap<>();

    /** Begins with the groups of a table, each at home on one of its members in turn. */
    public ReplicaTable(ShardTable first) {
        reset(first);
    }

    /** Forgets everything but the groups of a table and their members. */
    public void reset(ShardTable table) {
        groups.clear();
        drains.clear();
        for (ShardGroup group : table.groups()) {
            if (group.groupId() != METADATA && !group.members().isEmpty()) {
                List<Integer> members = group.members().stream().sorted().toList();
                int home = members.get((group.groupId() - 1) % members.size());
                put(GroupReplicas.unreported(group.groupId(), home, GroupPhase.SERVING, members));
            }
        }
    }

    private void put(GroupReplicas group) {
        groups.put(group.groupId(), group);
    }

    /** Returns a group, or null if there is none of this id. */
    public @Nullable GroupReplicas of(int groupId) {
        return groups.get(groupId);
    }

    /** Returns all groups by ascending id. */
    public List<GroupReplicas> groups() {
        return List.copyOf(groups.values());
    }

    /** Returns the nodes that are emptied, by ascending id. */
    public List<Drain> drains() {
        return List.copyOf(drains.values());
    }

    /**
     * Says where the replicas of a group should stand.
     *
     * @param expectedIndex version of the members that was looked at
     * @param nodes         1 to {@link #MAX_VOTERS}, each once
     * @param pinned        whether a person wants it so
     * @return false if it does not apply or changes nothing
     */
    public boolean want(int groupId, long expectedIndex, List<Integer> nodes, boolean pinned) {
        GroupReplicas group = existing(groupId);
        if (group == null || group.configurationIndex() != expectedIndex || !areMembers(nodes)) {
            return false;
        }
        return replace(group, group.wanting(nodes, pinned));
    }

    private @Nullable GroupReplicas existing(int groupId) {
        GroupReplicas group = groups.get(groupId);
        return group == null || group.phase() == GroupPhase.LOST ? null : group;
    }

    private static boolean areMembers(List<Integer> nodes) {
        return !nodes.isEmpty() && nodes.size() <= MAX_VOTERS && new HashSet<>(nodes).size() == nodes.size();
    }

    /**
     * A leader says who its members are. A group that was forming serves from the moment its wanted nodes vote.
     *
     * @param index version of the members; an older one changes nothing
     * @return whether anything changed
     */
    public boolean report(int groupId, long index, List<Integer> voters, List<Integer> learners) {
        GroupReplicas group = existing(groupId);
        if (group == null || index <= group.configurationIndex() || !areMembers(voters)) {
            return false;
        }
        return replace(group, served(group.reported(index, voters, learners)));
    }

    private static GroupReplicas served(GroupReplicas group) {
        return group.phase() == GroupPhase.FORMING && group.isSettled() ? group.in(GroupPhase.SERVING) : group;
    }

    /** Begins to empty a node; again with another target changes the target. What a person asked for stays. */
    public boolean drain(Drain drain) {
        boolean isVoid = drain.nodeId() == drain.to() || (drain.isAutomatic() && isAskedFor(drain.nodeId()));
        return !isVoid && !drain.equals(drains.put(drain.nodeId(), drain));
    }

    private boolean isAskedFor(int nodeId) {
        Drain drain = drains.get(nodeId);
        return drain != null && !drain.isAutomatic();
    }

    /** The node may hold replicas again. */
    public boolean cancelDrain(int nodeId) {
        return drains.remove(nodeId) != null;
    }

    /** A node that was emptied because it was not heard is heard again. */
    public boolean endAutomaticDrain(int nodeId) {
        return !isAskedFor(nodeId) && cancelDrain(nodeId);
    }

    /**
     * Makes a group for a node: the next number, or one that was parked.
     *
     * @param nodes that are to vote, the home among them
     * @return false if it does not apply
     */
    public boolean create(int groupId, int home, List<Integer> nodes) {
        if (!nodes.contains(home) || !areMembers(nodes)) {
            return false;
        }
        GroupReplicas parked = groups.get(groupId);
        if (parked != null) {
            return parked.phase() == GroupPhase.PARKED && replace(parked, served(parked.madeFor(home, nodes)));
        }
        boolean isNext = groupId == (groups.isEmpty() ? METADATA : groups.lastKey()) + 1 && groupId <= Short.MAX_VALUE;
        if (isNext) {
            put(GroupReplicas.unreported(groupId, home, GroupPhase.FORMING, nodes));
        }
        return isNext;
    }

    /** The group's shards are to go to other groups, of which one at least must serve. */
    public boolean retire(int groupId) {
        boolean hasOthers = groups.values().stream()
                .anyMatch(other -> other.groupId() != groupId && other.phase() == GroupPhase.SERVING);
        return hasOthers && change(groupId, GroupPhase.SERVING, GroupPhase.RETIRING);
    }

    /** A group that was retiring stays. */
    public boolean resume(int groupId) {
        return change(groupId, GroupPhase.RETIRING, GroupPhase.SERVING);
    }

    /**
     * A group that owns nothing leaves the table. Whoever calls this has looked at the table and the migrations. One that nobody was heard
     * of is not parked: it is not known whether it was founded, so its number could not be used again.
     */
    public boolean park(int groupId) {
        GroupReplicas group = groups.get(groupId);
        return group != null
                && group.isReported()
                && (change(groupId, GroupPhase.RETIRING, GroupPhase.PARKED)
                        || change(groupId, GroupPhase.FORMING, GroupPhase.PARKED));
    }

    /**
     * A group that owns nothing is lost: too few of its replicas are left, or it is not known whether there is one.
     *
     * @param expectedIndex version of the members that was looked at
     * @return false if it does not apply
     */
    public boolean giveUp(int groupId, long expectedIndex) {
        GroupReplicas group = groups.get(groupId);
        return group != null
                && (group.phase() == GroupPhase.FORMING || group.phase() == GroupPhase.PARKED)
                && group.configurationIndex() == expectedIndex
                && replace(group, group.lost());
    }

    private boolean change(int groupId, GroupPhase from, GroupPhase to) {
        GroupReplicas group = groups.get(groupId);
        return group != null && group.phase() == from && replace(group, group.in(to));
    }

    private boolean replace(GroupReplicas before, GroupReplicas after) {
        put(after);
        return !after.equals(before);
    }

    /** Returns the record as bytes; equal ones give equal bytes. */
    public byte[] encode() {
        Out out = new Out();
        out.putInt(VERSION).putInt(groups.size());
        for (GroupReplicas group : groups.values()) {
            out.putInt(group.groupId())
                    .putInt(group.home())
                    .putInt(group.phase().code())
                    .putInt(group.isPinned() ? 1 : 0)
                    .putLong(group.configurationIndex())
                    .putNodes(group.wanted())
                    .putNodes(group.voters())
                    .putNodes(group.learners())
                    .putNodes(group.asked());
        }
        out.putInt(drains.size());
        for (Drain drain : drains.values()) {
            out.putInt(drain.nodeId()).putInt(drain.to()).putInt(drain.isAutomatic() ? 1 : 0);
        }
        return out.toArray();
    }

    /**
     * Takes what {@link #encode} wrote in place of what there is.
     *
     * @param in little-endian, at the first byte; afterwards behind the last one
     * @throws IllegalArgumentException if it is of another version or shape
     */
    public void decode(ByteBuffer in) {
        int version = in.getInt();
        if (version != VERSION && version != VERSION_WITHOUT_ASKED) {
            throw new IllegalArgumentException("replicas of version " + version + ", this one reads " + VERSION);
        }
        List<GroupReplicas> readGroups = new ArrayList<>();
        int groupCount = count(in);
        for (int i = 0; i < groupCount; i++) {
            int groupId = in.getInt();
            int home = in.getInt();
            GroupPhase phase = GroupPhase.of(in.getInt());
            boolean pinned = in.getInt() == 1;
            long index = in.getLong();
            readGroups.add(new GroupReplicas(
                    groupId,
                    home,
                    phase,
                    pinned,
                    nodes(in),
                    index,
                    nodes(in),
                    nodes(in),
                    version == VERSION_WITHOUT_ASKED ? List.of() : nodes(in)));
        }
        List<Drain> readDrains = new ArrayList<>();
        int drainCount = count(in);
        for (int i = 0; i < drainCount; i++) {
            readDrains.add(new Drain(in.getInt(), in.getInt(), in.getInt() == 1));
        }
        groups.clear();
        drains.clear();
        readGroups.forEach(this::put);
        readDrains.forEach(drain -> drains.put(drain.nodeId(), drain));
    }

    private static int count(ByteBuffer in) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / Integer.BYTES) {
            throw new IllegalArgumentException(count + " entries in " + in.remaining() + " bytes of replicas");
        }
        return count;
    }

    private static List<Integer> nodes(ByteBuffer in) {
        int count = count(in);
        List<Integer> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(in.getInt());
        }
        return nodes;
    }

    /** Writes one value after the other. */
    private static final class Out {
        private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(256);
        private int at;

        Out putInt(int value) {
            buffer.putInt(at, value, ByteOrder.LITTLE_ENDIAN);
            at += Integer.BYTES;
            return this;
        }

        Out putLong(long value) {
            buffer.putLong(at, value, ByteOrder.LITTLE_ENDIAN);
            at += Long.BYTES;
            return this;
        }

        Out putNodes(List<Integer> nodes) {
            putInt(nodes.size());
            for (int i = 0; i < nodes.size(); i++) {
                putInt(nodes.get(i));
            }
            return this;
        }

        byte[] toArray() {
            byte[] bytes = new byte[at];
            buffer.getBytes(0, bytes);
            return bytes;
        }
    }
}
