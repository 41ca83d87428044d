package io.grape.client;

import io.grape.client.gather.GetGather;
import io.grape.client.gather.SearchGather;
import io.grape.client.gather.WriteGather;
import io.grape.client.session.ClientCore;
import io.grape.client.session.ReplyHandler;
import io.grape.client.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.platform.HotPath;
import io.grape.shards.ShardTable;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Divides requests over the groups that own their points, and sends each group its part; a request of one group is sent as it is.
 *
 * <p>Any thread. Each method takes all the places that its parts need before the first is sent, and answers false if it may
 * not wait and there are not enough. Allocates nothing for a request of one group.
 */
final class GroupCalls {
    private static final int NO_GROUP = -1;
    private static final int METADATA = 0;

    private final ClientCore core;
    private final RequestEncoder[] encoders;
    private final boolean mayWait;
    private final long timeoutNs;
    /** Two that each hold some places and wait for more would wait for each other. */
    private final ReentrantLock takingSeveral = new ReentrantLock();

    /**
     * @param mayWait   whether to wait for places
     * @param timeoutNs for a place, and for each request
     */
    GroupCalls(ClientCore core, RequestEncoder[] encoders, boolean mayWait, long timeoutNs) {
        this.core = core;
        this.encoders = encoders;
        this.mayWait = mayWait;
        this.timeoutNs = timeoutNs;
    }

    /** Returns the newest table. */
    ShardTable table() {
        ShardTable table = core.table();
        if (table == null) {
            throw new GrapeException(ErrorCode.NOT_OWNER, "No node has told the shard table yet; try again.");
        }
        return table;
    }

    @HotPath
    boolean upsert(CollectionInfo collection, PointBatch batch, ReplyHandler reply) {
        ShardTable table = table();
        int only = batch.route(table, collection.id());
        if (only != NO_GROUP) {
            RequestSlot slot = take();
            if (slot == null) {
                return false;
            }
            slot.attach(collection);
            int length = encoders[slot.index()].upsert(slot.buffer(), collection.id(), table.epoch(), batch, only);
            core.submit(slot, length, true, RequestSlot.LEADER, only, reply, timeoutNs);
            return true;
        }
        return upsertParts(table, collection, batch, reply);
    }

    private boolean upsertParts(ShardTable table, CollectionInfo collection, PointBatch batch, ReplyHandler reply) {
        int[] groups = distinct(batch.owners(), batch.size());
        RequestSlot[] slots = take(groups.length);
        if (slots == null) {
            return false;
        }
        WriteGather gather = new WriteGather(reply, groups.length);
        int[] lengths = new int[groups.length];
        for (int i = 0; i < groups.length; i++) {
            RequestSlot slot = slots[i];
            slot.attach(collection);
            lengths[i] = encoders[slot.index()].upsert(slot.buffer(), collection.id(), table.epoch(), batch, groups[i]);
        }
        for (int i = 0; i < groups.length; i++) {
            core.submit(slots[i], lengths[i], true, RequestSlot.LEADER, groups[i], gather.part(i), timeoutNs);
        }
        return true;
    }

    @HotPath
    boolean delete(
            CollectionInfo collection,
            long @Nullable [] idsMost,
            long[] ids,
            long @Nullable [] expectedVersions,
            ReplyHandler reply) {
        ShardTable table = table();
        int only = ownerOf(table, collection.id(), idsMost, ids);
        if (only != NO_GROUP) {
            RequestSlot slot = take();
            if (slot == null) {
                return false;
            }
            slot.attach(collection);
            int length = encoders[slot.index()].delete(
                    slot.buffer(), collection.id(), table.epoch(), idsMost, ids, expectedVersions);
            core.submit(slot, length, true, RequestSlot.LEADER, only, reply, timeoutNs);
            return true;
        }
        return deleteParts(table, collection, idsMost, ids, expectedVersions, reply);
    }

    private boolean deleteParts(
            ShardTable table,
            CollectionInfo collection,
            long @Nullable [] idsMost,
            long[] ids,
            long @Nullable [] expectedVersions,
            ReplyHandler reply) {
        int[] owners = owners(table, collection.id(), idsMost, ids);
        int[] groups = distinct(owners, ids.length);
        RequestSlot[] slots = take(groups.length);
        if (slots == null) {
            return false;
        }
        WriteGather gather = new WriteGather(reply, groups.length);
        for (int i = 0; i < groups.length; i++) {
            RequestSlot slot = slots[i];
            slot.attach(collection);
            int length = encoders[slot.index()].delete(
                    slot.buffer(),
                    collection.id(),
                    table.epoch(),
                    idsMost == null ? null : of(groups[i], owners, idsMost),
                    of(groups[i], owners, ids),
                    expectedVersions == null ? null : of(groups[i], owners, expectedVersions));
            core.submit(slot, length, true, RequestSlot.LEADER, groups[i], gather.part(i), timeoutNs);
        }
        return true;
    }

    /** Sends points of one group under a sequence that the caller chose. */
    void upsertOne(CollectionInfo collection, PointBatch batch, long sequence, ReplyHandler reply) {
        ShardTable table = table();
        int group = requireOne(batch.route(table, collection.id()));
        RequestSlot slot = core.acquire(timeoutNs);
        int length = encoders[slot.index()].upsert(slot.buffer(), collection.id(), table.epoch(), batch, group);
        core.submitWrite(slot, length, group, sequence, reply, timeoutNs);
    }

    /** Removes points of one group under a sequence that the caller chose. */
    void deleteOne(CollectionInfo collection, long[] ids, long sequence, ReplyHandler reply) {
        ShardTable table = table();
        int group = requireOne(ownerOf(table, collection.id(), null, ids));
        RequestSlot slot = core.acquire(timeoutNs);
        int length = encoders[slot.index()].delete(slot.buffer(), collection.id(), table.epoch(), null, ids, null);
        core.submitWrite(slot, length, group, sequence, reply, timeoutNs);
    }

    private static int requireOne(int group) {
        if (group == NO_GROUP) {
            throw new GrapeException(
                    ErrorCode.NOT_OWNER,
                    "The points belong to several groups, and a sequence is one group's; divide them.");
        }
        return group;
    }

    @HotPath
    boolean search(
            int target,
            CollectionInfo collection,
            float[] query,
            int k,
            Consistency consistency,
            SearchOptions options,
            ReplyHandler reply) {
        ShardTable table = table();
        int only = isOfPositions(consistency) ? NO_GROUP : table.soleOwner();
        if (only != NO_GROUP) {
            RequestSlot slot = take();
            if (slot == null) {
                return false;
            }
            slot.attach(collection);
            slot.requireShards(table.shardCount());
            int length =
                    encoders[slot.index()].search(slot.buffer(), collection.id(), query, k, consistency, options, only);
            core.submit(slot, length, false, target, only, reply, timeoutNs);
            return true;
        }
        return searchRepeatedly(target, collection, query.clone(), k, consistency, options, reply);
    }

    private boolean searchRepeatedly(
            int target,
            CollectionInfo collection,
            float[] query,
            int k,
            Consistency consistency,
            SearchOptions options,
            ReplyHandler reply) {
        return new RepeatedCall(
                        core,
                        reply,
                        (each, leftNs) -> searchParts(target, collection, query, k, consistency, options, each, leftNs),
                        timeoutNs)
                .begin();
    }

    /** Positions are of several groups, and a request that is sent to another group must ask for that one's. */
    @HotPath
    private static boolean isOfPositions(Consistency consistency) {
        return consistency.kind() == Consistency.Kind.AT_LEAST_POSITION;
    }

    /** Asks every group that owns shards by the newest table; false if there are not enough places. */
    boolean searchParts(
            int target,
            CollectionInfo collection,
            float[] query,
            int k,
            Consistency consistency,
            SearchOptions options,
            ReplyHandler reply,
            long leftNs) {
        ShardTable table = table();
        int[] groups = distinctOwners(table);
        RequestSlot[] slots = take(groups.length);
        if (slots == null) {
            return false;
        }
        // A node refuses a k that is too large; what is kept here must only not be larger than what can come.
        int kept = Math.clamp(k, 0, PointBatch.MAX_POINTS);
        SearchGather gather = new SearchGather(
                reply,
                table,
                groups.length,
                kept,
                collection.metric() == Metric.EUCLIDEAN,
                consistency.kind() == Consistency.Kind.LINEARIZABLE);
        for (int i = 0; i < groups.length; i++) {
            RequestSlot slot = slots[i];
            int length = encoders[slot.index()].search(
                    slot.buffer(), collection.id(), query, k, consistency, options, groups[i]);
            core.submit(slot, length, false, target, groups[i], gather.part(i), leftNs);
        }
        return true;
    }

    @HotPath
    boolean get(
            int target,
            CollectionInfo collection,
            long @Nullable [] idsMost,
            long[] ids,
            boolean withVectors,
            Consistency consistency,
            ReplyHandler reply) {
        ShardTable table = table();
        int only = isOfPositions(consistency) ? NO_GROUP : ownerOf(table, collection.id(), idsMost, ids);
        if (only != NO_GROUP) {
            RequestSlot slot = take();
            if (slot == null) {
                return false;
            }
            slot.attach(collection);
            int length = encoders[slot.index()].get(
                    slot.buffer(), collection.id(), idsMost, ids, withVectors, consistency, only);
            core.submit(slot, length, false, target, only, reply, timeoutNs);
            return true;
        }
        return getRepeatedly(
                target,
                collection,
                idsMost == null ? null : idsMost.clone(),
                ids.clone(),
                withVectors,
                consistency,
                reply);
    }

    private boolean getRepeatedly(
            int target,
            CollectionInfo collection,
            long @Nullable [] idsMost,
            long[] ids,
            boolean withVectors,
            Consistency consistency,
            ReplyHandler reply) {
        return new RepeatedCall(
                        core,
                        reply,
                        (each, leftNs) ->
                                getParts(target, collection, idsMost, ids, withVectors, consistency, each, leftNs),
                        timeoutNs)
                .begin();
    }

    /** Asks every group that owns some of the points by the newest table; false if there are not enough places. */
    boolean getParts(
            int target,
            CollectionInfo collection,
            long @Nullable [] idsMost,
            long[] ids,
            boolean withVectors,
            Consistency consistency,
            ReplyHandler reply,
            long leftNs) {
        ShardTable table = table();
        int[] owners = owners(table, collection.id(), idsMost, ids);
        int[] groups = distinct(owners, ids.length);
        RequestSlot[] slots = take(groups.length);
        if (slots == null) {
            return false;
        }
        GetGather gather = new GetGather(reply, owners, groups);
        for (int i = 0; i < groups.length; i++) {
            RequestSlot slot = slots[i];
            int length = encoders[slot.index()].get(
                    slot.buffer(),
                    collection.id(),
                    idsMost == null ? null : of(groups[i], owners, idsMost),
                    of(groups[i], owners, ids),
                    withVectors,
                    consistency,
                    groups[i]);
            core.submit(slot, length, false, target, groups[i], gather.part(i), leftNs);
        }
        return true;
    }

    @HotPath
    private @Nullable RequestSlot take() {
        return mayWait ? core.acquire(timeoutNs) : core.tryAcquire();
    }

    private RequestSlot @Nullable [] take(int count) {
        if (count > core.maxInFlight()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "The request concerns " + count + " groups and the client may have " + core.maxInFlight()
                            + " requests in flight; raise maxInFlight.");
        }
        if (mayWait) {
            core.letRepeatedGoFirst();
        }
        // One wait for the lock and for all places, or it would be one more behind each of those who came before.
        long deadlineNs = core.nanoTime() + timeoutNs;
        boolean isMine = core.isPollingThread() ? takingSeveral.tryLock() : lock();
        if (!isMine) {
            if (mayWait) {
                throw new GrapeException(ErrorCode.BACK_PRESSURE, "No place is free; nothing was sent.");
            }
            return null;
        }
        RequestSlot[] slots = new RequestSlot[count];
        int taken = 0;
        try {
            while (taken < count) {
                RequestSlot slot = mayWait ? core.acquire(deadlineNs - core.nanoTime()) : core.tryAcquire();
                if (slot == null) {
                    break;
                }
                slots[taken++] = slot;
            }
        } finally {
            takingSeveral.unlock();
            for (int i = 0; taken < count && i < taken; i++) {
                core.abandon(slots[i]);
            }
        }
        return taken == count ? slots : null;
    }

    private boolean lock() {
        try {
            return takingSeveral.tryLock(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns the group that owns all ids, or {@link #NO_GROUP} if there are several. */
    @HotPath
    private static int ownerOf(ShardTable table, int collectionId, long @Nullable [] idsMost, long[] ids) {
        int owner = NO_GROUP;
        for (int i = 0; i < ids.length; i++) {
            int group = table.groupOf(table.shardOf(collectionId, idsMost == null ? 0 : idsMost[i], ids[i]));
            if (i > 0 && group != owner) {
                return NO_GROUP;
            }
            owner = group;
        }
        return owner;
    }

    /** Returns the groups that own shards, ascending. */
    private static int[] distinctOwners(ShardTable table) {
        int[] owners = new int[table.shardCount()];
        for (int shard = 0; shard < owners.length; shard++) {
            owners[shard] = table.groupOf(shard);
        }
        return distinct(owners, owners.length);
    }

    /** Returns the groups that hold points or may, ascending. */
    int[] dataGroups() {
        return table().groups().stream()
                .mapToInt(group -> group.groupId())
                .filter(group -> group != METADATA)
                .toArray();
    }

    private static int[] owners(ShardTable table, int collectionId, long @Nullable [] idsMost, long[] ids) {
        int[] owners = new int[ids.length];
        for (int i = 0; i < ids.length; i++) {
            owners[i] = table.groupOf(table.shardOf(collectionId, idsMost == null ? 0 : idsMost[i], ids[i]));
        }
        return owners;
    }

    private static int[] distinct(int[] owners, int count) {
        return Arrays.stream(owners, 0, count).distinct().sorted().toArray();
    }

    private static long[] of(int group, int[] owners, long[] values) {
        long[] some = new long[owners.length];
        int count = 0;
        for (int i = 0; i < owners.length; i++) {
            if (owners[i] == group) {
                some[count++] = values[i];
            }
        }
        return Arrays.copyOf(some, count);
    }
}
