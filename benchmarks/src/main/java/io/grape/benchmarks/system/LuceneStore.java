package io.grape.benchmarks.system;

import io.grape.benchmarks.harness.Points;
import io.grape.model.Payloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.StoredField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.StoredFields;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Stores points in Lucene as a typical application would: updates by id term, the default merge policy and one final
 * commit.
 *
 * <p>Writes are single-threaded. Searches are thread-safe after {@link #open}.
 */
final class LuceneStore implements AutoCloseable {
    private static final int M = 16;
    private static final int EF_CONSTRUCTION = 100;
    private static final int BUFFER_MB = 256;
    private static final String VECTOR_FIELD = "v";
    private static final String ID_FIELD = "id";
    private static final String PAYLOAD_FIELD = "payload";

    private final Directory indexDirectory;
    private final IndexWriter writer;
    private final VectorSimilarityFunction similarity;
    private @Nullable DirectoryReader reader;
    private @Nullable IndexSearcher searcher;

    LuceneStore(Path directory, boolean angular) throws IOException {
        similarity = angular ? VectorSimilarityFunction.DOT_PRODUCT : VectorSimilarityFunction.EUCLIDEAN;
        indexDirectory = MMapDirectory.open(directory);
        writer = new IndexWriter(
                indexDirectory,
                new IndexWriterConfig()
                        .setCodec(new Lucene104Codec() {
                            @Override
                            public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                                return new Lucene99HnswVectorsFormat(M, EF_CONSTRUCTION);
                            }
                        })
                        .setRAMBufferSizeMB(BUFFER_MB)
                        .setUseCompoundFile(false));
    }

    void upsert(long id, float[] vector) throws IOException {
        String key = Long.toString(id);
        Document document = new Document();
        document.add(new StringField(ID_FIELD, key, Field.Store.YES));
        document.add(new StoredField(PAYLOAD_FIELD, Points.payload(id).toString()));
        document.add(new KnnFloatVectorField(VECTOR_FIELD, vector.clone(), similarity));
        writer.updateDocument(new Term(ID_FIELD, key), document);
    }

    void commit() throws IOException {
        writer.commit();
    }

    /** Opens a reader on the documents written so far and returns the number of segments. */
    int open() throws IOException {
        DirectoryReader newReader = DirectoryReader.open(writer);
        reader = newReader;
        searcher = new IndexSearcher(newReader);
        return newReader.leaves().size();
    }

    /** Returns the ids of the nearest points, after loading and checking their payloads. */
    int[] search(float[] query, int ef) {
        try {
            IndexSearcher current = Objects.requireNonNull(searcher, "the index is not open");
            ScoreDoc[] nearest = current.search(new KnnFloatVectorQuery(VECTOR_FIELD, query, ef), Points.K).scoreDocs;
            StoredFields fields = current.storedFields();
            int[] ids = new int[nearest.length];
            for (int i = 0; i < ids.length; i++) {
                Document hit = fields.document(nearest[i].doc);
                ids[i] = Points.checkedId(Long.parseLong(hit.get(ID_FIELD)), Payloads.parse(hit.get(PAYLOAD_FIELD)));
            }
            return ids;
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
        }
        writer.close();
        indexDirectory.close();
    }
}
