package io.grape.store.admission;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.ListedPoints;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A write on its way through {@link WriteAdmission}. A flyweight that belongs to the ingress thread. */
final class ProposedWrite {
    private final ListedPoints points = new ListedPoints();
    private final UpsertDecoder upsert = new UpsertDecoder();
    private final UpdateDecoder update = new UpdateDecoder();
    private RequestView request = new RequestView();
    private @Nullable HostedGroup group;
    private @Nullable Collection collection;
    private long nowNs;

    @HotPath
    void wrap(RequestView write, HostedGroup target, long arrivalNs) {
        request = write;
        group = target;
        nowNs = arrivalNs;
        collection = null;
    }

    RequestView request() {
        return request;
    }

    Operation operation() {
        return request.operation();
    }

    long nowNs() {
        return nowNs;
    }

    HostedGroup group() {
        return Objects.requireNonNull(group);
    }

    /** Returns whether the write changes points, and not the catalog or the cluster. */
    boolean changesPoints() {
        return operation().routing().isSharded();
    }

    /** Returns whether the write is an {@code Upsert} or {@code Delete}. */
    boolean listsPoints() {
        return operation().routing() == Operation.Routing.BY_POINT;
    }

    /** Looks up the {@link #collection}, and returns whether it exists. */
    boolean findCollection() {
        collection = group().data().catalog().live(request.collectionId());
        return collection != null;
    }

    Collection collection() {
        return Objects.requireNonNull(collection);
    }

    /** Prepares the {@link #points}, or throws if their shard key is malformed. */
    void readPoints() {
        points.wrapChecked(request);
    }

    ListedPoints points() {
        return points;
    }

    /** Returns the number of points that count for indexing back-pressure, from which bulk loads are exempt. */
    @HotPath
    int pointsToIndex() {
        return switch (operation()) {
            case UPSERT -> request.decode(upsert).isBulk() == BooleanType.TRUE ? 0 : request.pointCount();
            case UPDATE -> Math.min(request.decode(update).vectorPoints(), request.length());
            default -> 0;
        };
    }
}
