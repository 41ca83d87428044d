package io.grape.client;

import io.grape.client.RowTransfer.GroupPage;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.History;
import io.grape.client.internal.call.GroupHistory;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ExportRange;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A collection as it was at an earlier time; see docs/design/durability.md#history. Obtain an instance from {@link BulkClient#atTime}.
 *
 * <p>That state never changes and holds nothing on the nodes. A read continues on another replica if one fails or no longer has the time,
 * and fails with {@code BAD_REQUEST} and the available range if none has. Thread-safe; all methods block.
 */
public final class PastCollection {
    private final RequestRouter router;
    private final CollectionInfo present;
    private final long second;
    private final CollectionInfo info;
    private volatile @Nullable Sources sources;

    private record Sources(Map<Integer, GroupHistory> groups, Map<Integer, BitSet> omittedShards, GroupPages pages) {
        GroupHistory of(int groupId) {
            return Objects.requireNonNull(groups.get(groupId));
        }
    }

    private PastCollection(RequestRouter router, CollectionInfo present, long second, Sources sources) {
        this.router = router;
        this.present = present;
        this.second = second;
        this.sources = sources;
        GroupHistory any =
                sources.of(sources.omittedShards().keySet().iterator().next());
        this.info = new CollectionInfo(Objects.requireNonNull(any.definition()), present.points(), 0, 0);
    }

    static PastCollection open(RequestRouter router, CollectionInfo collection, Instant time) {
        long second = time.getEpochSecond();
        return new PastCollection(
                router, collection, second, Retries.DEFAULT.get(() -> findSources(router, collection, second)));
    }

    private static Sources findSources(RequestRouter router, CollectionInfo collection, long second) {
        ClusterHistory history = ClusterHistory.read(router, collection, second);
        Map<Integer, BitSet> omitted = second > history.until() ? null : history.omittedShardsAt(second);
        if (omitted != null) {
            return new Sources(history.groups(), omitted, new GroupPages(router));
        }
        History available = ClusterHistory.read(router, collection, 0).toHistory();
        String remedy = second > history.until()
                ? "that time is in the future by the cluster's clock, so choose an earlier one"
                : "choose another time, or restore a backup";
        throw ModelException.badRequest("the history of '" + collection.name() + "' does not have "
                + Instant.ofEpochSecond(second) + ": " + available.describeRange() + "; " + remedy);
    }

    /** Returns the time, without any fraction of a second. */
    public Instant time() {
        return Instant.ofEpochSecond(second);
    }

    /** Returns the name and schema of that time. The number of points is the present one. */
    public CollectionInfo info() {
        return info;
    }

    /**
     * Returns a reader of the points. They include those that had expired but were not yet deleted. It fails with {@code BAD_REQUEST} if a
     * vector of that time has been dropped.
     */
    public RowTransfer rows() {
        return rows(true);
    }

    /** Like {@link #rows}, but leaves out the vectors that have been dropped since. */
    public RowTransfer rowsWithoutDroppedVectors() {
        return rows(false);
    }

    private RowTransfer rows(boolean needsAllVectors) {
        return new RowTransfer(
                router,
                info,
                range -> Retries.DEFAULT.repeatOn(
                        code -> code == ErrorCode.COMPACTED, () -> read(range, needsAllVectors)));
    }

    private List<GroupPage> read(ExportRange range, boolean needsAllVectors) {
        Sources known = sources;
        Sources current = known != null ? known : findSources(router, present, second);
        sources = current;
        try {
            return current.pages().read(range, current.omittedShards().keySet(), groupId -> {
                byte[] omitted = Objects.requireNonNull(current.omittedShards().get(groupId))
                        .toByteArray();
                ClientRequest request =
                        router.request().exportPastRows(present, range, second, needsAllVectors, omitted);
                return ClusterHistory.to(
                        request,
                        current.of(groupId).marked(),
                        current.of(groupId).replica());
            });
        } catch (GrapeException failure) {
            sources = null;
            throw failure;
        }
    }
}
