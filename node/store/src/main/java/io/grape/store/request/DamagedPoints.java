package io.grape.store.request;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.engine.filter.KeyedRows;
import io.grape.model.PointId;
import io.grape.model.schema.Sharding;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.Quarantine;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the points of a sole replica that have a damaged vector or payload. Thread-safe. */
public final class DamagedPoints {
    private static final int MAX_LISTED_POINTS = 10;
    private static final String REMEDY = "overwrite or delete it by id, drop the collection, or stop the node and"
            + " salvage the data with 'grape recover'";

    private DamagedPoints() {}

    /** Returns the error for a request that needs a damaged point of a collection. */
    public static GrapeException error(Collection collection, DamagedPointException damage) {
        String point = "point " + nameOf(collection, damage) + " in collection '" + collection.name() + "'";
        return new GrapeException(
                ErrorCode.DATA_CORRUPT,
                ErrorDetails.of(ErrorReason.DAMAGED_POINT, point),
                withoutCause(point) + ". Cause: " + damage.getMessage(),
                damage);
    }

    /** Returns the message for the subject of an {@link #error}, without the cause, which has the path of the file. */
    public static String withoutCause(String point) {
        return point + " is damaged and has no other replica; " + REMEDY;
    }

    /** Returns the id of the damaged point. */
    public static PointId idOf(DamagedPointException damage) {
        return new PointId(damage.idHigh(), damage.idLow());
    }

    private static String nameOf(Collection collection, DamagedPointException damage) {
        if (collection.schema().sharding() == Sharding.BY_ID) {
            return idOf(damage).toString();
        }
        String storedId = idOf(damage) + " (stored id)";
        try (StoreView view = collection.store().newView()) {
            int row = view.begin().find(damage.idHigh(), damage.idLow());
            return row == StoreView.NO_ROW ? storedId : KeyedRows.describe(view, row);
        } catch (VectorsException unavailable) {
            // The damage that is being reported matters more than this failure.
            return storedId;
        }
    }

    /** Names the live points of a replica's collection that are known to be damaged, if there are any. */
    public static Optional<String> describe(Quarantine quarantine, Collection collection) {
        try {
            List<DamagedPointException> points = collection.store().damagedPoints(MAX_LISTED_POINTS + 1);
            return points.isEmpty() ? Optional.empty() : Optional.of(describe(collection, points));
        } catch (VectorsException ex) {
            quarantine.absorb(collection.id(), ex);
            return Optional.empty();
        }
    }

    private static String describe(Collection collection, List<DamagedPointException> points) {
        String ids = points.stream()
                .limit(MAX_LISTED_POINTS)
                .map(damage -> nameOf(collection, damage))
                .collect(Collectors.joining(", "));
        return "collection '" + collection.name() + "' has damaged points with ids " + ids
                + (points.size() > MAX_LISTED_POINTS ? " and more" : "")
                + "; overwrite or delete them by id, or use 'grape recover'";
    }
}
