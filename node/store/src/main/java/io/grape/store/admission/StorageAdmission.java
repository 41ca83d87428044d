package io.grape.store.admission;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportRowsDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.common.security.Principal;
import io.grape.model.update.Update;
import io.grape.platform.HotPath;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.apply.StorageAllowance;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a collection has space for a write. A committed entry must be applied, so a lack of space has to be
 * detected before the append.
 *
 * <p>A budget is a hard limit, so its check assumes the maximum of writes in flight. The disk has a reserve, so its
 * check counts only the {@code PendingWrites}. Thread-safe.
 */
public final class StorageAdmission {
    /** Size of the write that {@link #probe} checks. */
    private static final int PROBE_BYTES = 1 << 20;

    private static final long MIN_EXTRA_BYTES = 1 << 20;
    private static final long MAX_EXTRA_BYTES = 1L << 42;

    /** The part of the free space that an update may take is 1 / this. The rest is for writes that follow it. */
    private static final int HEADROOM_DIVISOR = 2;

    private StorageAdmission() {}

    @HotPath
    static ErrorCode check(ProposedWrite write, WriteLimits limits) {
        RequestView request = write.request();
        return switch (write.operation()) {
            case UPSERT ->
                checkRows(
                        write,
                        limits,
                        request.length() / request.pointCount(),
                        request.hasShardKey() ? write.points().keyedId(0).toBytes().length : 0);
            case IMPORT_ROWS -> checkRows(write, limits, importedRowBytes(request), 0);
            case UPDATE -> allowUpdate(write, limits);
            case CREATE_COLLECTION -> checkNewStore(request, limits.resources().disk());
            default -> ErrorCode.OK;
        };
    }

    /** Keeps a scope from filling the node, which would stop all writes and remove everyone's dropped collections. */
    @HotPath
    static void checkShare(Principal caller, List<HostedGroup> groups, WriteLimits limits) {
        NodeBudget budget = limits.resources().budget();
        long usedBytes = budget.usedBytes();
        long freeBytes = Math.min(
                budget.disk().freeBytes()
                        - budget.disk().reservedBytes()
                        + budget.disk().historyBytes(),
                budget.limitBytes() - usedBytes - limits.maxInFlightBytes());
        // No scope holds more than is used.
        if (freeBytes < usedBytes / Principal.STORAGE_SHARE_DIVISOR) {
            checkShare(caller, groups, Math.max(0, freeBytes));
        }
    }

    private static void checkShare(Principal caller, List<HostedGroup> groups, long freeBytes) {
        long heldBytes = groups.stream()
                .flatMap(group -> group.data().catalog().allIncludingDropped().stream())
                .filter(collection -> collection.isAccessibleTo(caller))
                .mapToLong(collection -> collection.store() instanceof MappedStore mapped
                        ? mapped.points().fileBytes()
                        : 0)
                .sum();
        if (caller.exceedsShare(heldBytes / Principal.STORAGE_SHARE_DIVISOR, freeBytes)) {
            throw new GrapeException(
                    ErrorCode.MEMORY_LIMIT,
                    "the scope " + caller.collections() + " stores " + heldBytes
                            + " bytes on this node, including dropped"
                            + " collections, and may store " + Principal.STORAGE_SHARE_DIVISOR + " times the "
                            + freeBytes
                            + " that are free; delete points and compact, add space, or use a key without a scope");
        }
    }

    private static long importedRowBytes(RequestView request) {
        return Math.max(
                1, request.length() / request.decode(new ImportRowsDecoder()).rowCount());
    }

    /** A replica that cannot create the files of a committed collection must stop. */
    private static ErrorCode checkNewStore(RequestView request, DiskSpaceMonitor disk) {
        return disk.fitsEmptyStore()
                ? ErrorCode.OK
                : request.reject(ErrorCode.STORAGE_FULL, "creating a collection " + disk.describeShortage(0));
    }

    /**
     * Checks the budgets and the disk. The pending writes are assumed to have points like those of this one. The rest
     * of the in-flight limit is reserved as for an {@code Update}, so that both are rejected at the same fill level.
     *
     * @param pointBytes the average size of a point in the message
     * @param keyBytes what each row stores about its shard key, which the message holds only once
     */
    @HotPath
    private static ErrorCode checkRows(ProposedWrite write, WriteLimits limits, long pointBytes, int keyBytes) {
        RequestView request = write.request();
        DataStateMachine state = write.group().data();
        long bytes =
                request.length() + limits.maxInFlightBytes() + state.shards().incomingBytes();
        long actualBytes = request.length()
                + state.pendingWrites().bytes()
                + state.shards().incomingBytes();
        long pendingPoints = Math.min(actualBytes, bytes) / pointBytes;
        long points = pendingPoints
                + Math.max(0, bytes - actualBytes) / write.collection().fixedRowBytes();
        ErrorCode code = write.collection().store().checkCapacity(points, bytes + pendingPoints * keyBytes);
        if (code != ErrorCode.OK) {
            return request.reject(code, describeLimit(code, write.collection(), limits.node(), points));
        }
        return checkDisk(request, state, write.collection(), pointBytes, keyBytes);
    }

    private static ErrorCode allowUpdate(ProposedWrite write, WriteLimits limits) {
        RequestView request = write.request();
        DataStateMachine state = write.group().data();
        Collection collection = write.collection();
        ErrorCode space = checkDisk(request, state, collection, collection.fixedRowBytes(), 0);
        // An update without vectors may need no space, which its allowance decides.
        if (space == ErrorCode.BACK_PRESSURE || (space != ErrorCode.OK && write.pointsToIndex() > 0)) {
            return space;
        }
        return setAllowance(write, limits);
    }

    /** Points the request at a copy of its frame that carries the leader's {@link StorageAllowance}. */
    static ErrorCode setAllowance(ProposedWrite write, WriteLimits limits) {
        RequestView request = write.request();
        StorageAllowance allowance =
                measure(write.group().data(), write.collection(), request.length(), limits.maxInFlightBytes());
        new UpdateEncoder()
                .wrap(request.detach(), MessageHeaderEncoder.ENCODED_LENGTH)
                .storageLimit(allowance.limit())
                .isDiskLimit(allowance.isDiskLimit() ? BooleanType.TRUE : BooleanType.FALSE);
        return ErrorCode.OK;
    }

    /** Returns {@code OK}, {@code STORAGE_FULL}, or {@code BACK_PRESSURE} if that depends on the writes in flight. */
    @HotPath
    private static ErrorCode checkDisk(
            RequestView request, DataStateMachine state, Collection collection, long pointBytes, int keyBytes) {
        long rowBytes = pointBytes + keyBytes;
        long bytes = request.length() * rowBytes / pointBytes + state.shards().incomingBytes();
        long pendingBytes = state.pendingWrites().bytes() * rowBytes / pointBytes;
        if (fitsDisk(collection, bytes + pendingBytes, rowBytes)) {
            return ErrorCode.OK;
        }
        long neededBytes = collection.store().growthBytes(Math.ceilDiv(bytes, rowBytes), bytes);
        return fitsDisk(collection, bytes, rowBytes)
                        || collection.store().disk().reclaim(neededBytes)
                ? BackPressure.DISK_SPACE.reject(request)
                : request.reject(ErrorCode.STORAGE_FULL, describeDisk(collection, bytes, rowBytes));
    }

    /**
     * Delays a write by filter while history has the space that it could need, because its allowance cannot grow once it is proposed.
     * It may write every payload again, and add its own length to each match.
     */
    static void awaitRoomForMatches(
            RequestView request, List<Update> operations, Collection collection, DataStateMachine state) {
        CollectionStore store = collection.store();
        // An allowance is rounded down to a power of two.
        long factor = 2L * HEADROOM_DIVISOR * estimateGroups(state.shards());
        LongUnaryOperator neededBytes = matches -> store.growthBytes(
                store.size(), factor * Math.min(MAX_EXTRA_BYTES, store.payloadBytes() + matches * request.length()));
        if (store.disk().historyBytes() > 0
                && !store.disk().fits(neededBytes.applyAsLong(store.size()))
                && store.disk()
                        .reclaim(
                                neededBytes.applyAsLong(StrictWrites.estimateMatches(operations, collection, state)))) {
            throw BackPressure.DISK_SPACE.error();
        }
    }

    /** Returns the error that an ordinary write to the collection would get on this node, or null. */
    public static @Nullable GrapeException probe(DataStateMachine state, Collection collection, NodeLimits limits) {
        long pointBytes = collection.fixedRowBytes();
        long bytes =
                Math.min(PROBE_BYTES, limits.inFlightBytes()) + state.shards().incomingBytes();
        long maxBytes = bytes + limits.inFlightBytes();
        ErrorCode code = collection.store().checkCapacity(maxBytes / pointBytes, maxBytes);
        if (code != ErrorCode.OK) {
            return new GrapeException(code, describeLimit(code, collection, limits, maxBytes / pointBytes));
        }
        return fitsDisk(collection, bytes, pointBytes)
                ? null
                : new GrapeException(ErrorCode.STORAGE_FULL, describeDisk(collection, bytes, pointBytes));
    }

    @HotPath
    private static boolean fitsDisk(Collection collection, long bytes, long pointBytes) {
        CollectionStore store = collection.store();
        return store.disk().fits(store.growthBytes(Math.ceilDiv(bytes, pointBytes), bytes));
    }

    private static String describeDisk(Collection collection, long bytes, long pointBytes) {
        CollectionStore store = collection.store();
        return "writing to collection '" + collection.name() + "' "
                + store.disk().describeShortage(store.growthBytes(Math.ceilDiv(bytes, pointBytes), bytes));
    }

    private static String describeLimit(ErrorCode code, Collection collection, NodeLimits limits, long points) {
        String write =
                "writing to collection '" + collection.name() + "', together with the writes that may be in flight, ";
        if (code == ErrorCode.STORAGE_FULL) {
            return write + collection.store().describeCeiling(points);
        }
        return write + "could exceed limits.budget-mib (" + (limits.budgetBytes() >> 20)
                + ", shared by the groups) or limits.node-budget-mib (" + (limits.nodeBudgetBytes() >> 20)
                + "); delete points, raise the budget, or lower limits.in-flight-mib ("
                + (limits.inFlightBytes() >> 20) + ")";
    }

    /**
     * Measures the free space of a collection on this node. An update that needs no space is always allowed.
     *
     * @param maxInFlightBytes maximum size of the other requests that may be in flight
     */
    private static StorageAllowance measure(
            DataStateMachine state, Collection collection, long requestBytes, long maxInFlightBytes) {
        // Read the total first. An update that finishes in between then counts twice instead of not at all.
        long total = state.stores().updatedBytes().get();
        long incoming = state.shards().incomingBytes();
        long rowBytes = collection.fixedRowBytes();
        // Every group on the node may be about to apply the same operation.
        int groups = estimateGroups(state.shards());
        CollectionStore store = collection.store();

        long maxPending = requestBytes + maxInFlightBytes;
        long inBudget = allowedBytes(maxPending, extra -> {
            long bytes = maxPending + incoming + extra;
            return store.checkCapacity(bytes / rowBytes, bytes) == ErrorCode.OK
                    && store.checkNodeCapacity(extra * groups) == ErrorCode.OK;
        });
        long pending = requestBytes + state.pendingWrites().bytes();
        long onDisk = allowedBytes(
                pending,
                extra -> fitsDisk(collection, pending + incoming + extra, rowBytes)
                        && store.disk().fits(extra * groups));
        boolean isAtCeiling = store.checkCapacity(maxPending / rowBytes, maxPending) == ErrorCode.STORAGE_FULL;
        return new StorageAllowance(total + Math.min(inBudget, onDisk), onDisk <= inBudget || isAtCeiling);
    }

    /** Returns the pending bytes plus a share of the most that fits besides, or 0 if not even they fit. */
    private static long allowedBytes(long pendingBytes, LongPredicate fitsExtra) {
        long allowed = 0;
        for (long extra = 0;
                extra <= MAX_EXTRA_BYTES && fitsExtra.test(HEADROOM_DIVISOR * extra);
                extra = Math.max(MIN_EXTRA_BYTES, 2 * extra)) {
            allowed = pendingBytes + extra;
        }
        return allowed;
    }

    private static int estimateGroups(OwnedShards shards) {
        int owned = 0;
        for (int shard = 0; shard < shards.shardCount(); shard++) {
            owned += shards.checkShard(shard) == ErrorCode.NOT_OWNER ? 0 : 1;
        }
        return Math.ceilDiv(shards.shardCount(), Math.max(1, owned));
    }
}
