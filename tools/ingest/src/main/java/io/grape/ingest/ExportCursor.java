package io.grape.ingest;

import io.grape.client.CollectionClient;
import io.grape.client.collection.ScrollPage;
import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Reads whole points in id order, in pages whose length adapts to the size of the points. The next page is
 * requested while the caller writes the current one. Not thread-safe.
 */
final class ExportCursor implements Iterator<Hit> {
    static final int PAGE_BYTES = 4 << 20;
    static final int MAX_PAGE_POINTS = 8192;
    /** This many points of the maximum size fit in a reply. */
    static final int SAFE_PAGE_POINTS = 4;

    private final CollectionClient collection;
    private final Filter filter;
    private final ProgressListener progress;
    private Iterator<Hit> page = Collections.emptyIterator();
    private PointId offset = PointId.of(0);
    private @Nullable CompletableFuture<ScrollPage> pending;
    private boolean hasMorePages = true;
    private int limit = SAFE_PAGE_POINTS;
    private final int groups;
    private final long total;
    private long count;

    ExportCursor(CollectionClient collection, Filter filter, int groups, long total, ProgressListener progress) {
        this.groups = groups;
        this.total = total;
        this.collection = collection;
        this.filter = filter;
        this.progress = progress;
    }

    @Override
    public boolean hasNext() {
        while (!page.hasNext() && hasMorePages) {
            try {
                accept((pending == null ? request() : pending).join());
            } catch (CompletionException failure) {
                if (limit <= SAFE_PAGE_POINTS) {
                    throw failure.getCause() instanceof GrapeException cause ? cause : failure;
                }
                // The page may have exceeded a size or time limit. Any other error recurs.
                limit = SAFE_PAGE_POINTS;
            }
            pending = hasMorePages ? request() : null;
        }
        return page.hasNext();
    }

    private CompletableFuture<ScrollPage> request() {
        ScrollRequest next = ScrollRequest.where(filter).offset(offset).limit(limit);
        if (groups == 1) {
            return readWhole(next);
        }
        // Every group returns a full page, most of which the merge discards. Merge only the ids.
        return collection
                .scrollAsync(next.withPayload(PayloadSelector.NONE))
                .thenCompose(ids -> readWhole(ScrollRequest.where(filter.and(Filter.hasId(
                                        ids.points().stream().map(Hit::id).toList())))
                                .offset(next.offset())
                                .limit(next.limit()))
                        .thenApply(whole -> new ScrollPage(whole.points(), ids.nextOffset(), whole.positions())));
    }

    private CompletableFuture<ScrollPage> readWhole(ScrollRequest request) {
        return collection.scrollAsync(request.withPayload(PayloadSelector.ALL).withVectors(VectorSelector.ALL));
    }

    private void accept(ScrollPage next) {
        page = next.points().iterator();
        hasMorePages = next.nextOffset() != null;
        offset = Objects.requireNonNullElse(next.nextOffset(), offset);
        count += next.points().size();
        if (!next.points().isEmpty()) {
            Hit last = next.points().getLast();
            int bytes =
                    Trees.toCbor(PointCodec.encodePoint(new Point(last.id(), last.vectors(), last.payload()))).length;
            limit = Math.clamp(PAGE_BYTES / bytes, SAFE_PAGE_POINTS, Math.min(MAX_PAGE_POINTS, 4 * limit));
            progress.onProgress(count / (double) Math.max(total, count), count, 0);
        }
    }

    @Override
    public Hit next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.next();
    }
}
