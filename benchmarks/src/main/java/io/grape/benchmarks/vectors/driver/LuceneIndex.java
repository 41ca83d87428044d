package io.grape.benchmarks.vectors.driver;

import io.grape.benchmarks.vectors.data.FloatRows;
import java.io.IOException;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NoMergePolicy;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Lucene's float32 HNSW index with M 16 (32 neighbours on level 0) and {@code efConstruction} 200. Searches call the
 * leaf reader directly to avoid query overhead. Rows are added in order to a single segment, so the doc id equals the
 * row number.
 */
public final class LuceneIndex implements Index {
    private static final int M = 16;
    private static final int EF_CONSTRUCTION = 200;
    private static final int BUFFER_MB = 1_900;
    private static final String FIELD = "v";

    private final Job job;
    private final VectorSimilarityFunction similarity;
    private final Directory directory;
    private @Nullable DirectoryReader reader;
    private @Nullable LeafReader leaf;
    private @Nullable AcceptDocs acceptDocs;

    LuceneIndex(Job job) throws IOException {
        this.job = job;
        this.similarity = switch (job.metric()) {
            case COSINE -> VectorSimilarityFunction.DOT_PRODUCT;
            case DOT -> VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT;
            case MANHATTAN -> throw new IllegalArgumentException("Lucene has no Manhattan distance");
            case EUCLIDEAN -> VectorSimilarityFunction.EUCLIDEAN;
        };
        this.directory = MMapDirectory.open(job.directory());
    }

    /** Returns the settings of an index with one segment and a graph of the same degree as Grape's. */
    public static IndexWriterConfig writerConfig() {
        return new IndexWriterConfig()
                .setCodec(new Lucene104Codec() {
                    @Override
                    public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                        return new Lucene99HnswVectorsFormat(M, EF_CONSTRUCTION);
                    }
                })
                .setRAMBufferSizeMB(BUFFER_MB)
                .setMergePolicy(NoMergePolicy.INSTANCE)
                .setUseCompoundFile(false);
    }

    @Override
    public void build(int threads) throws IOException {

        FloatRows rows = FloatRows.map(job.baseFile(), job.dimension());
        try (IndexWriter writer = new IndexWriter(directory, writerConfig())) {
            for (int i = 0; i < job.rows(); i++) {
                float[] vector = new float[job.dimension()];
                rows.read(i, vector);
                Document document = new Document();
                document.add(new KnnFloatVectorField(FIELD, vector, similarity));
                writer.addDocument(document);
            }
            writer.commit();
        }
    }

    @Override
    public void open() throws IOException {
        DirectoryReader newReader = DirectoryReader.open(directory);
        reader = newReader;
        if (newReader.leaves().size() != 1) {
            throw new IOException(
                    "expected one segment, found " + newReader.leaves().size());
        }
        LeafReader segmentReader = newReader.leaves().getFirst().reader();
        leaf = segmentReader;
        acceptDocs = AcceptDocs.fromLiveDocs(segmentReader.getLiveDocs(), segmentReader.maxDoc());
    }

    @Override
    public int search(float[] query, int ef, int[] resultIds) throws IOException {
        LeafReader current = leaf;
        AcceptDocs accept = acceptDocs;
        if (current == null || accept == null) {
            throw new IllegalStateException("index is not open");
        }
        TopKnnCollector collector = new TopKnnCollector(Math.max(ef, resultIds.length), Integer.MAX_VALUE);
        current.searchNearestVectors(FIELD, query, collector, accept);
        ScoreDoc[] nearest = collector.topDocs().scoreDocs;
        int count = Math.min(resultIds.length, nearest.length);
        for (int i = 0; i < count; i++) {
            resultIds[i] = nearest[i].doc;
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
        }
        directory.close();
    }
}
