package io.grape.shards;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Maps each shard to the Raft group that owns it at a given epoch.
 *
 * <p>Immutable, so an instance is a consistent view of the cluster; a search uses one table for all its requests. A
 * change creates a new table with a higher epoch. Each shard also has its own epoch, incremented whenever its owner
 * changes. Writes are validated against the shard epoch, so migrating one shard does not reject writes to the others.
 *
 * <p>A lookup costs one hash and one array read, and does not allocate.
 */
public final class ShardTable {
    /** Maximum number of shards in a cluster. */
    public static final int MAX_SHARD_COUNT = 16_384;

    /** Default number of shards in a cluster. */
    public static final int DEFAULT_SHARD_COUNT = 1024;

    /** The epoch of a cluster's first table. */
    public static final long FIRST_EPOCH = 1;

    /** Returned by {@link #soleOwner()} when more than one group owns shards. */
    public static final int MULTIPLE_OWNERS = -1;

    private final long epoch;
    private final int shardBits;
    private final short[] shardToGroup;
    private final long[] shardEpochs;
    private final ShardGroup[] groups;
    private final short[] groupSlot;
    private final int soleOwner;
    private final ShardCoverage[] groupCoverage;
    private final ShardCoverage coverage;

    /**
     * Creates a table from copies of the arguments.
     *
     * @param epoch table epoch
     * @param shardToGroup owner of each shard; the length must be a power of two from 1 to {@link #MAX_SHARD_COUNT}
     * @param shardEpochs epoch of each shard
     * @param groups all groups, in any order, including those that own no shards
     */
    public ShardTable(long epoch, short[] shardToGroup, long[] shardEpochs, Collection<ShardGroup> groups) {
        requireShardCount(shardToGroup.length);
        require(
                shardEpochs.length == shardToGroup.length,
                "number of shard epochs does not match the number of shards");
        require(epoch >= FIRST_EPOCH, "table epoch must be at least 1");
        this.epoch = epoch;
        this.shardBits = Integer.numberOfTrailingZeros(shardToGroup.length);
        this.shardToGroup = shardToGroup.clone();
        this.shardEpochs = shardEpochs.clone();
        this.groups = groups.toArray(ShardGroup[]::new);
        Arrays.sort(this.groups, (a, b) -> Integer.compare(a.groupId(), b.groupId()));
        this.groupSlot = indexGroups(this.groups);
        for (int shard = 0; shard < shardToGroup.length; shard++) {
            require(slotOf(shardToGroup[shard]) >= 0, "shard is assigned to a group that is not in the table");
            require(shardEpochs[shard] >= FIRST_EPOCH, "shard epoch must be at least 1");
        }
        this.soleOwner = soleOwner(shardToGroup);
        this.groupCoverage = new ShardCoverage[this.groups.length];
        int[] counts = new int[this.groups.length];
        long[] hashes = new long[this.groups.length];
        for (int shard = 0; shard < shardToGroup.length; shard++) {
            int slot = slotOf(shardToGroup[shard]);
            counts[slot]++;
            hashes[slot] += ShardCoverage.hashOf(shard);
        }
        Arrays.setAll(groupCoverage, slot -> new ShardCoverage(counts[slot], hashes[slot]));
        this.coverage = Arrays.stream(groupCoverage).reduce(ShardCoverage.NONE, ShardCoverage::plus);
    }

    /** Creates an initial table in which one group owns every shard. */
    public static ShardTable of(int shardCount, ShardGroup group) {
        requireShardCount(shardCount);
        short[] owners = new short[shardCount];
        long[] epochs = new long[shardCount];
        Arrays.fill(owners, (short) group.groupId());
        Arrays.fill(epochs, FIRST_EPOCH);
        return new ShardTable(FIRST_EPOCH, owners, epochs, List.of(group));
    }

    /** Returns the table's epoch. */
    @HotPath
    public long epoch() {
        return epoch;
    }

    /** Returns the number of shards, a power of two. */
    @HotPath
    public int shardCount() {
        return shardToGroup.length;
    }

    /** Returns the shard of a point. */
    @HotPath
    public int shardOf(int collectionId, long idHigh, long idLow) {
        return ShardHash.shardOf(ShardHash.hash(collectionId, idHigh, idLow), shardBits);
    }

    /** Returns the group that owns a shard. */
    @HotPath
    public int groupOf(int shard) {
        return shardToGroup[shard];
    }

    /** Returns the group that owns every shard, or {@link #MULTIPLE_OWNERS}. */
    @HotPath
    public int soleOwner() {
        return soleOwner;
    }

    private static int soleOwner(short[] owners) {
        for (short owner : owners) {
            if (owner != owners[0]) {
                return MULTIPLE_OWNERS;
            }
        }
        return owners[0];
    }

    /** Returns a shard's epoch, which starts at 1 and is incremented on each ownership change. */
    @HotPath
    public long shardEpoch(int shard) {
        return shardEpochs[shard];
    }

    /** Returns a group's leader hint, or {@link ShardGroup#NO_LEADER} if the leader or the group is unknown. */
    @HotPath
    public int leaderOf(int groupId) {
        int slot = slotOf(groupId);
        return slot < 0 ? ShardGroup.NO_LEADER : groups[slot].leaderNodeId();
    }

    /** Returns whether this table lists a node as a member of a group. Does not allocate. */
    public boolean isMember(int groupId, int nodeId) {
        int slot = slotOf(groupId);
        List<Integer> members = slot < 0 ? List.of() : groups[slot].members();
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i) == nodeId) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of groups, including those that own no shards. */
    @HotPath
    public int groupCount() {
        return groups.length;
    }

    /** Returns the id of the group at a position of {@link #groups}. */
    @HotPath
    public int groupIdAt(int position) {
        return groups[position].groupId();
    }

    /** Returns the coverage of all shards. */
    @HotPath
    public ShardCoverage coverage() {
        return coverage;
    }

    @HotPath
    ShardCoverage coverageOf(int groupId) {
        int slot = slotOf(groupId);
        return slot < 0 ? ShardCoverage.NONE : groupCoverage[slot];
    }

    /** Returns the number of shards that a group owns. */
    public int shardCountOf(int groupId) {
        return coverageOf(groupId).count();
    }

    /** Returns the groups in ascending id order. */
    public List<ShardGroup> groups() {
        return List.of(groups);
    }

    /** Returns a copy with a shard reassigned, and with the shard epoch and table epoch incremented. */
    public ShardTable withOwner(int shard, int groupId) {
        require(slotOf(groupId) >= 0, "new owner is not a group in the table");
        short[] owners = shardToGroup.clone();
        long[] epochs = shardEpochs.clone();
        owners[shard] = (short) groupId;
        epochs[shard]++;
        return new ShardTable(epoch + 1, owners, epochs, List.of(groups));
    }

    /**
     * Returns a copy with a delta applied.
     *
     * @param newEpoch epoch of the resulting table
     * @param delta for each changed shard: int shard, short owner, long epoch
     * @param newGroups all groups of the resulting table
     */
    ShardTable withChanges(long newEpoch, ByteBuffer delta, Collection<ShardGroup> newGroups) {
        short[] newOwners = shardToGroup.clone();
        long[] newEpochs = shardEpochs.clone();
        while (delta.hasRemaining()) {
            int shard = delta.getInt();
            require(shard >= 0 && shard < newOwners.length, "delta refers to a shard that does not exist");
            newOwners[shard] = delta.getShort();
            newEpochs[shard] = delta.getLong();
        }
        return new ShardTable(newEpoch, newOwners, newEpochs, newGroups);
    }

    /** Returns a copy with the groups replaced and the epoch incremented. Shard ownership is unchanged. */
    public ShardTable withGroups(Collection<ShardGroup> newGroups) {
        return new ShardTable(epoch + 1, shardToGroup, shardEpochs, newGroups);
    }

    /** Returns a hash of the assignment of shards to groups, which is the same in every process. */
    public int ownersHash() {
        return Arrays.hashCode(shardToGroup);
    }

    /** Checks that the shard count is a power of two from 1 to {@link #MAX_SHARD_COUNT}. */
    public static void requireShardCount(int shardCount) {
        if (Integer.bitCount(shardCount) != 1 || shardCount < 1 || shardCount > MAX_SHARD_COUNT) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the number of shards must be a power of two from 1 to " + MAX_SHARD_COUNT + ", not " + shardCount);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ShardTable that
                && epoch == that.epoch
                && Arrays.equals(shardToGroup, that.shardToGroup)
                && Arrays.equals(shardEpochs, that.shardEpochs)
                && Arrays.equals(groups, that.groups);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(epoch) + ownersHash();
    }

    @Override
    public String toString() {
        return "ShardTable{epoch=" + epoch + ", shards=" + shardToGroup.length + ", groups=" + List.of(groups) + "}";
    }

    @HotPath
    private int slotOf(int groupId) {
        return groupId >= 0 && groupId < groupSlot.length ? groupSlot[groupId] : -1;
    }

    /** Maps each group id to its index in the sorted array, or to -1 if the id is unused. */
    private static short[] indexGroups(ShardGroup[] groups) {
        short[] slots = new short[groups.length == 0 ? 0 : groups[groups.length - 1].groupId() + 1];
        Arrays.fill(slots, (short) -1);
        for (int i = 0; i < groups.length; i++) {
            require(slots[groups[i].groupId()] < 0, "table contains a duplicate group id");
            slots[groups[i].groupId()] = (short) i;
        }
        return slots;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new GrapeException(ErrorCode.MALFORMED_MESSAGE, message);
        }
    }
}
