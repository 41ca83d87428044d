package io.grape.ingest;

import io.grape.client.CollectionClient;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.RowSource;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds points that took the place of numbered rows after an import, by comparing their vectors. Not thread-safe. */
final class OverwriteCheck {
    private static final int PAGE_POINTS = 256;

    /** Relative to the vector's length. Covers rounding to float16. */
    private static final double TOLERANCE = 1e-3;

    private final CollectionClient collection;
    private final CollectionSchema schema;

    /** All stored points from {@link #pageStart} up to {@link #pageEnd}, which is exclusive, or null for no end. */
    private final Map<PointId, Hit> page = new HashMap<>();

    private PointId pageStart = PointId.of(0);
    private @Nullable PointId pageEnd = pageStart;

    OverwriteCheck(CollectionClient collection) {
        this.collection = collection;
        this.schema = collection.describe().schema();
    }

    /** Returns the first numbered row whose id belongs to a point with other vectors, or null. */
    @Nullable
    InputRow firstConflict(RowSource rows) throws IOException {
        InputRow row = new InputRow();
        while (rows.next(row)) {
            Hit stored = row.isValid() && rows.isNumbered() ? find(row.id()) : null;
            if (stored != null && !matches(row.point(), stored)) {
                return row;
            }
        }
        return null;
    }

    /** Like {@link #firstConflict}, for rows that have shard keys and are all numbered upwards from {@code firstId}. */
    @Nullable
    InputRow firstConflictUnderKeys(RowSource rows, long firstId) throws IOException {
        InputRow row = new InputRow();
        for (Hit stored : collection.scrollAll(vectorsFrom(PointId.of(firstId)))) {
            while (!row.hasId() || !row.isValid() || row.id().compareTo(stored.id()) < 0) {
                if (!rows.next(row)) {
                    return null;
                }
            }
            if (row.id().equals(stored.id())
                    && Objects.equals(row.shardKey(), stored.shardKey())
                    && !matches(row.point(), stored)) {
                return row;
            }
        }
        return null;
    }

    private @Nullable Hit find(PointId id) {
        if (id.compareTo(pageStart) < 0 || (pageEnd != null && id.compareTo(pageEnd) >= 0)) {
            var next = collection.scroll(vectorsFrom(id));
            page.clear();
            next.points().forEach(point -> page.put(point.id(), point));
            pageStart = id;
            pageEnd = next.nextOffset();
        }
        return page.get(id);
    }

    private static ScrollRequest vectorsFrom(PointId id) {
        return ScrollRequest.all()
                .offset(id)
                .limit(PAGE_POINTS)
                .withPayload(PayloadSelector.NONE)
                .withVectors(VectorSelector.ALL);
    }

    /** Returns whether a point has the vectors of a row. */
    boolean matches(Point row, Hit stored) {
        return row.vectors().entrySet().stream().allMatch(entry -> {
            VectorSpec spec = schema.column(entry.getKey()).spec();
            Vector other = stored.vectors().get(entry.getKey());
            return switch (entry.getValue()) {
                case Vector.Dense a when other instanceof Vector.Dense b -> matches(a.values(), b.values(), spec);
                case Vector.Multi a
                when other instanceof Vector.Multi b ->
                    a.rows().length == b.rows().length && matches(a.rows()[0], b.rows()[0], spec);
                case Vector.Sparse a when other instanceof Vector.Sparse b -> Arrays.equals(a.indices(), b.indices());
                default -> false;
            };
        });
    }

    private static boolean matches(float[] row, float[] stored, VectorSpec spec) {
        if (row.length != stored.length) {
            return false;
        }
        if (spec.datatype() == Datatype.UINT8) {
            return IntStream.range(0, row.length).allMatch(i -> Math.clamp((long) row[i], 0, 255) == stored[i]);
        }
        double length = CopyCheck.norm(stored);
        double scale = spec.metric() == Metric.COSINE && length > 0 ? length / CopyCheck.norm(row) : 1;
        return IntStream.range(0, row.length).allMatch(i -> Math.abs(row[i] * scale - stored[i]) <= TOLERANCE * length);
    }
}
