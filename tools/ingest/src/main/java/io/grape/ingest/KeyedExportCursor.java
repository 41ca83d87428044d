package io.grape.ingest;

import io.grape.client.CollectionClient;
import io.grape.codecs.GrapeException;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import java.util.HashSet;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads whole points of a collection with shard keys in id order. An id is no position there, so the pages of an
 * {@link ExportCursor} would omit points. Not thread-safe.
 */
final class KeyedExportCursor implements Iterator<Hit> {
    private static final int ASSUMED_PAYLOAD_BYTES = 1024;

    private final CollectionClient collection;
    private final long total;
    private final ProgressListener progress;

    /** The keys under which {@link #lastId} was returned. A restarted scroll reads those points again. */
    private final Set<ShardKey> returnedKeys = new HashSet<>();

    private PointId lastId = PointId.of(0);
    private ScrollRequest request;
    private @Nullable Iterator<Hit> scroll;
    private @Nullable Hit next;
    private long count;

    KeyedExportCursor(CollectionClient collection, Filter filter, long total, ProgressListener progress) {
        this.collection = collection;
        this.total = total;
        this.progress = progress;
        long dimensions = collection.info().schema().columns().stream()
                .mapToLong(column -> column.spec().dimension())
                .sum();
        long pagePoints = ExportCursor.PAGE_BYTES / (ASSUMED_PAYLOAD_BYTES + dimensions * Float.BYTES);
        request = ScrollRequest.where(filter)
                .withVectors(VectorSelector.ALL)
                .limit(Math.clamp(pagePoints, 1, ExportCursor.MAX_PAGE_POINTS));
    }

    @Override
    public boolean hasNext() {
        while (next == null) {
            try {
                if (scroll == null) {
                    scroll = collection.scrollAll(request).iterator();
                }
                if (!scroll.hasNext()) {
                    return false;
                }
                accept(scroll.next());
            } catch (GrapeException failure) {
                if (request.limit() <= ExportCursor.SAFE_PAGE_POINTS) {
                    throw failure;
                }
                // The page may have exceeded a size or time limit. Any other error recurs.
                request = request.offset(lastId).limit(Math.max(ExportCursor.SAFE_PAGE_POINTS, request.limit() / 32));
                scroll = null;
            }
        }
        return true;
    }

    private void accept(Hit point) {
        if (!point.id().equals(lastId)) {
            lastId = point.id();
            returnedKeys.clear();
        }
        if (returnedKeys.add(Objects.requireNonNull(point.shardKey()))) {
            next = point;
            count++;
            if (count % request.limit() == 0 || count == total) {
                progress.onProgress(count / (double) Math.max(total, count), count, 0);
            }
        }
    }

    @Override
    public Hit next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Hit point = Objects.requireNonNull(next);
        next = null;
        return point;
    }
}
