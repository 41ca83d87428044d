package io.grape.benchmarks.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.ReaderUtil;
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
    private static final String NUMERIC_ID_FIELD = "n";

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
        document.add(new StringField(ID_FIELD, key, Field.Store.NO));
        document.add(new NumericDocValuesField(NUMERIC_ID_FIELD, id));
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

    private IndexSearcher requireSearcher() {
        IndexSearcher current = searcher;
        if (current == null) {
            throw new IllegalStateException("index is not open");
        }
        return current;
    }

    /** Searches, resolves the hits to point ids and returns their number. */
    int search(float[] query, int ef, int[] resultIds) throws IOException {
        IndexSearcher current = requireSearcher();
        ScoreDoc[] nearest =
                current.search(new KnnFloatVectorQuery(VECTOR_FIELD, query, ef), resultIds.length).scoreDocs;
        for (int i = 0; i < nearest.length; i++) {
            LeafReaderContext leaf = current.getIndexReader()
                    .leaves()
                    .get(ReaderUtil.subIndex(
                            nearest[i].doc, current.getIndexReader().leaves()));
            NumericDocValues ids = leaf.reader().getNumericDocValues(NUMERIC_ID_FIELD);
            int leafDoc = nearest[i].doc - leaf.docBase;
            if (ids == null || !ids.advanceExact(leafDoc)) {
                throw new IOException("document " + nearest[i].doc + " has no id doc value");
            }
            resultIds[i] = (int) ids.longValue();
        }
        return nearest.length;
    }

    /** Runs {@link #search} and discards the hits. Throws only unchecked exceptions, for use in an executor. */
    void searchAndDiscard(float[] query, int ef) {
        try {
            int count = search(query, ef, new int[10]);
            if (count == 0) {
                throw new IllegalStateException("search returned no results");
            }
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
