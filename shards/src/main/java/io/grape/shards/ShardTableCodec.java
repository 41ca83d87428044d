package io.grape.shards;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RouteReplyDecoder;
import io.grape.codecs.sbe.RouteReplyEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link ShardTable} into a {@code RouteReply} and decodes it. Stateless and thread-safe; not for hot
 * paths.
 */
@SuppressWarnings("ByteBufferBackingArray") // Each buffer is a whole array.
public final class ShardTableCodec {
    private static final int DELTA_ENTRY_BYTES = Integer.BYTES + Short.BYTES + Long.BYTES;
    /** Bytes per shard when the full table is sent. */
    private static final int FULL_ENTRY_BYTES = Short.BYTES + Long.BYTES;

    private static final long NO_BASE = -1;

    private ShardTableCodec() {}

    /** A node's view of group leadership, which changes independently of the table. */
    public interface Leaders {
        /** Returns the leader, or {@link ShardGroup#NO_LEADER}. */
        int nodeId(int groupId);

        /** Returns the leader's term. */
        long term(int groupId);

        /** Returns the group's highest known commit index, or 0 if unknown. */
        long commitIndex(int groupId);
    }

    /**
     * Encodes the leaders and, if the requester's table is stale, the router's current table. Sends a delta instead
     * of the full table when one is accepted, available and smaller.
     *
     * @param router source of the table
     * @param knownEpoch epoch of the requester's table, or -1 if it has none
     * @param acceptsDelta whether the requester accepts a delta
     * @param leaders current leadership
     * @param reply wrapped encoder with the session id and correlation id set
     */
    public static void encode(
            ShardRouter router, long knownEpoch, boolean acceptsDelta, Leaders leaders, RouteReplyEncoder reply) {
        ShardTable table = router.table();
        int[] changed = acceptsDelta && table.epoch() > knownEpoch ? router.changesSince(table, knownEpoch) : null;
        boolean isDeltaSmaller =
                changed != null && changed.length * DELTA_ENTRY_BYTES < table.shardCount() * FULL_ENTRY_BYTES;
        int[] changes = isDeltaSmaller ? changed : null;
        boolean sendFullTable = table.epoch() > knownEpoch && changes == null;
        List<ShardGroup> groups = table.groups();
        int shardCount = table.shardCount();
        reply.epoch(table.epoch())
                .hashVersion(ShardHash.VERSION)
                .shardCount(shardCount)
                .baseEpoch(changes == null ? NO_BASE : knownEpoch);
        RouteReplyEncoder.GroupsEncoder encoded = reply.groupsCount(groups.size());
        for (ShardGroup group : groups) {
            byte[] members = members(group);
            encoded.next()
                    .groupId(group.groupId())
                    .leaderNodeId(leaders.nodeId(group.groupId()))
                    .leaderTerm(leaders.term(group.groupId()))
                    .commitIndex(leaders.commitIndex(group.groupId()))
                    .nonVoters(group.nonVoterCount())
                    .putMembers(members, 0, members.length);
        }
        int entryCount = sendFullTable ? shardCount : 0;
        ByteBuffer owners = allocate(entryCount * Short.BYTES);
        ByteBuffer epochs = allocate(entryCount * Long.BYTES);
        for (int shard = 0; shard < entryCount; shard++) {
            owners.putShort((short) table.groupOf(shard));
            epochs.putLong(table.shardEpoch(shard));
        }
        int[] changedShards = changes == null ? new int[0] : changes;
        ByteBuffer delta = allocate(changedShards.length * DELTA_ENTRY_BYTES);
        for (int shard : changedShards) {
            delta.putInt(shard).putShort((short) table.groupOf(shard)).putLong(table.shardEpoch(shard));
        }
        reply.putShardToGroup(owners.array(), 0, owners.capacity())
                .putShardEpochs(epochs.array(), 0, epochs.capacity())
                .putChanges(delta.array(), 0, delta.capacity());
    }

    /**
     * Decodes a full table, or applies a delta to the cached one.
     *
     * @param reply decoder wrapping a validated frame
     * @param cached the requester's cached table, or null
     * @return the new table, or null if the cached table is current or the delta has a different base epoch
     * @throws GrapeException with {@code UNSUPPORTED_VERSION} if the hash version differs, or with
     *     {@code MALFORMED_MESSAGE} or {@code INVALID_CONFIGURATION} if the table is inconsistent
     */
    public static @Nullable ShardTable decode(RouteReplyDecoder reply, @Nullable ShardTable cached) {
        long epoch = reply.epoch();
        long baseEpoch = reply.baseEpoch();
        int shardCount = reply.shardCount();
        if (reply.hashVersion() != ShardHash.VERSION) {
            throw new GrapeException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the cluster uses shard hash version " + reply.hashVersion() + ", but this build supports version "
                            + ShardHash.VERSION + "; use a build that matches the cluster");
        }
        List<ShardGroup> groups = new ArrayList<>();
        for (RouteReplyDecoder.GroupsDecoder group : reply.groups()) {
            int groupId = group.groupId();
            int leaderNodeId = group.leaderNodeId();
            int nonVoters = group.nonVoters();
            groups.add(new ShardGroup(groupId, leaderNodeId, members(group), nonVoters));
        }
        int ownersLength = reply.shardToGroupLength();
        if (ownersLength == 0) {
            boolean deltaApplies = cached != null && baseEpoch >= 0 && baseEpoch == cached.epoch() && epoch > baseEpoch;
            return cached != null && deltaApplies ? applyDelta(cached, epoch, groups, reply) : null;
        }
        ShardTable.requireShardCount(shardCount);
        requireLength("shardToGroup", shardCount * Short.BYTES, ownersLength);
        ByteBuffer owners = allocate(ownersLength);
        reply.getShardToGroup(owners.array(), 0, ownersLength);
        int epochsLength = reply.shardEpochsLength();
        requireLength("shardEpochs", shardCount * Long.BYTES, epochsLength);
        ByteBuffer epochs = allocate(epochsLength);
        reply.getShardEpochs(epochs.array(), 0, epochsLength);
        short[] shardToGroup = new short[shardCount];
        long[] shardEpochs = new long[shardCount];
        owners.asShortBuffer().get(shardToGroup);
        epochs.asLongBuffer().get(shardEpochs);
        return new ShardTable(epoch, shardToGroup, shardEpochs, groups);
    }

    private static ShardTable applyDelta(
            ShardTable cached, long epoch, List<ShardGroup> groups, RouteReplyDecoder reply) {
        reply.skipShardToGroup();
        reply.skipShardEpochs();
        int length = reply.changesLength();
        requireLength("changes", length / DELTA_ENTRY_BYTES * DELTA_ENTRY_BYTES, length);
        ByteBuffer bytes = allocate(length);
        reply.getChanges(bytes.array(), 0, length);
        return cached.withChanges(epoch, bytes, groups);
    }

    private static byte[] members(ShardGroup group) {
        ByteBuffer bytes = allocate(group.members().size() * Integer.BYTES);
        group.members().forEach(bytes::putInt);
        return bytes.array();
    }

    private static List<Integer> members(RouteReplyDecoder.GroupsDecoder group) {
        int length = group.membersLength();
        requireLength("members", length / Integer.BYTES * Integer.BYTES, length);
        ByteBuffer bytes = allocate(length);
        group.getMembers(bytes.array(), 0, length);
        return IntStream.range(0, length / Integer.BYTES)
                .mapToObj(bytes.asIntBuffer()::get)
                .toList();
    }

    private static ByteBuffer allocate(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void requireLength(String field, int expected, int found) {
        if (expected != found) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE,
                    "RouteReply." + field + " has " + found + " bytes instead of " + expected);
        }
    }
}
