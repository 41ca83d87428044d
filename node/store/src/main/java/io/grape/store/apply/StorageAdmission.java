package io.grape.store.apply;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.platform.HotPath;
import io.grape.query.update.PointDraft;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.state.WriteLimits;
import io.grape.store.storage.CollectionStore;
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

    private StorageAdmission() {}

    /** Checks the budgets and the disk for a request whose points have at least {@code pointBytes} each. */
    @HotPath
    static ErrorCode check(
            RequestView request, DataStateMachine state, WriteLimits limits, Collection collection, long pointBytes) {
        long bytes =
                request.length() + limits.maxInFlightBytes() + state.shards().incomingBytes();
        ErrorCode code = collection.store().checkCapacity(bytes / pointBytes, bytes);
        if (code != ErrorCode.OK) {
            return request.reject(code, describeLimit(code, collection, limits.node(), bytes / pointBytes));
        }
        return checkDisk(request, state, collection, pointBytes);
    }

    /** Returns {@code OK}, {@code STORAGE_FULL}, or {@code BACK_PRESSURE} if that depends on the writes in flight. */
    @HotPath
    static ErrorCode checkDisk(RequestView request, DataStateMachine state, Collection collection, long pointBytes) {
        long bytes = request.length() + state.shards().incomingBytes();
        if (fitsDisk(collection, bytes + state.pendingWrites().bytes(), pointBytes)) {
            return ErrorCode.OK;
        }
        return fitsDisk(collection, bytes, pointBytes)
                ? BackPressure.DISK_SPACE.reject(request)
                : request.reject(ErrorCode.STORAGE_FULL, describeDisk(collection, bytes, pointBytes));
    }

    /** Returns the error that an ordinary write to the collection would get on this node, or null. */
    public static @Nullable GrapeException probe(DataStateMachine state, Collection collection, NodeLimits limits) {
        long pointBytes = collection.dimension() > 0
                ? plainPointBytes(collection.dimension())
                : PointDraft.fixedRowBytes(collection.schema());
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

    /** Returns the size of a point without a payload in a plain upsert. */
    @HotPath
    static long plainPointBytes(int dimension) {
        return UpsertDecoder.PointsDecoder.sbeBlockLength() + (long) dimension * Float.BYTES;
    }

    @HotPath
    static boolean fitsDisk(Collection collection, long bytes, long pointBytes) {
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
}
