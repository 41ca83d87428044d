package io.grape.ingest.remote;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.RowReader;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Presents a scan as the rows of an import. Fetches and decodes the next page while this one is written. Not thread-safe. */
public final class RemoteRows implements RowReader {
    private final RemoteCollection collection;
    private final ExecutorService fetcher = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("grape-migrate-source").daemon().factory());
    private RemoteCollection.Scan scan = List::of;
    private CompletableFuture<List<RemotePoint>> nextPage = CompletableFuture.completedFuture(List.of());
    private Iterator<RemotePoint> page = Collections.emptyIterator();
    private String cursor = "";
    private long rows;

    /** Creates a reader, which has sole use of the collection's source until it is closed. */
    public RemoteRows(RemoteCollection collection) {
        this.collection = collection;
    }

    @Override
    public void resume(long count, String position) {
        rows = count;
        cursor = position;
        scan = collection.scan(position);
        nextPage = CompletableFuture.supplyAsync(scan::nextPage, fetcher);
    }

    @Override
    public boolean next(InputRow row) {
        if (!page.hasNext()) {
            try {
                page = nextPage.join().iterator();
            } catch (CompletionException failure) {
                throw failure.getCause() instanceof GrapeException cause ? cause : failure;
            }
            if (!page.hasNext()) {
                return false;
            }
            nextPage = CompletableFuture.supplyAsync(scan::nextPage, fetcher);
        }
        RemotePoint point = page.next();
        cursor = point.cursor();
        row.set(rows++, point.point(), point.shardKey());
        if (point.point() == null) {
            row.reject(ErrorCode.MALFORMED_MESSAGE, point.rejection());
        }
        return true;
    }

    @Override
    public String cursor() {
        return cursor;
    }

    @Override
    public double progress() {
        return Math.min(1, rows / (double) Math.max(1, collection.description().estimatedPoints()));
    }

    @Override
    public void close() {
        fetcher.close();
    }
}
