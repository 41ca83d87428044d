package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.driver.LuceneIndex;
import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.search.LRUQueryCache;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryCachingPolicy;
import org.apache.lucene.search.knn.KnnSearchStrategy;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.util.IOUtils;

/** Lucene's filtered HNSW search on one segment. Like Grape, it caches the matches of a filter on first use. */
final class FilteredLucene implements Closeable {

    private static final String VECTOR = "v";
    private static final int CACHED_FILTERS = 10_000;
    private static final long CACHE_BYTES = 256L << 20;

    private final DirectoryReader reader;
    private final IndexSearcher searcher;

    private FilteredLucene(DirectoryReader reader) {
        this.reader = reader;
        this.searcher = new IndexSearcher(reader);
        searcher.setQueryCache(new LRUQueryCache(CACHED_FILTERS, CACHE_BYTES, _ -> true, Float.POSITIVE_INFINITY));
        searcher.setQueryCachingPolicy(new QueryCachingPolicy() {
            @Override
            public void onUse(Query query) {}

            @Override
            public boolean shouldCache(Query query) {
                return true;
            }
        });
    }

    /** Opens the index of a workload, building it unless an earlier run has done so. */
    static FilteredLucene open(FilteredWorkload workload) throws IOException {
        Directory directory = new MMapDirectory(workload.set().directory().resolve("filtered-lucene"));
        if (!DirectoryReader.indexExists(directory)) {
            try (IndexWriter writer =
                    new IndexWriter(directory, LuceneIndex.writerConfig().setCommitOnClose(false))) {
                for (int row = 0; row < workload.set().rows(); row++) {
                    Document document = new Document();
                    document.add(new KnnFloatVectorField(VECTOR, workload.vector(row), workload.similarity()));
                    document.add(new IntPoint(FilteredWorkload.RANK, workload.rank(row)));
                    document.add(new StringField(FilteredWorkload.TOPIC, workload.topic(row), Field.Store.NO));
                    writer.addDocument(document);
                }
                writer.commit();
            }
        }
        return new FilteredLucene(DirectoryReader.open(directory));
    }

    /** Returns the nearest rows. Lucene uses its variant of ACORN if less than {@code acornPercent} of the rows match. */
    int[] search(FilteredWorkload.Search search, int ef, int acornPercent) throws IOException {
        Query query = new KnnFloatVectorQuery(
                VECTOR, search.query(), ef, search.lucene(), new KnnSearchStrategy.Hnsw(acornPercent));
        return Arrays.stream(searcher.search(query, FilteredWorkload.K).scoreDocs)
                .mapToInt(hit -> hit.doc)
                .toArray();
    }

    /** Returns the percentage of filter lookups that the cache answered. */
    long cacheHitPercent() {
        LRUQueryCache cache = (LRUQueryCache) searcher.getQueryCache();
        return 100 * cache.getHitCount() / Math.max(1, cache.getTotalCount());
    }

    @Override
    public void close() throws IOException {
        IOUtils.close(reader, reader.directory());
    }
}
