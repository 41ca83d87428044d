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
    private static final int BUILD_BEAM = 100;
    private static final int BUFFER_MB = 256;
    private static final String VECTOR = "v";
    private static final String ID = "id";
    private static final String NUMBER = "n";

    private final Directory files;
    private final IndexWriter writer;
    private final VectorSimilarityFunction similarity;
    private @Nullable DirectoryReader reader;
    private @Nullable IndexSearcher searcher;

    LuceneStore(Path directory, boolean angular) throws IOException {
        similarity = angular ? VectorSimilarityFunction.DOT_PRODUCT : VectorSimilarityFunction.EUCLIDEAN;
        files = MMapDirectory.open(directory);
        writer = new IndexWriter(
                files,
                new IndexWriterConfig()
                        .setCodec(new Lucene104Codec() {
                            @Override
                            public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                                return new Lucene99HnswVectorsFormat(M, BUILD_BEAM);
                            }
                        })
                        .setRAMBufferSizeMB(BUFFER_MB)
                        .setUseCompoundFile(false));
    }

    void upsert(long id, float[] vector) throws IOException {
        String key = Long.toString(id);
        Document document = new Document();
        document.add(new StringField(ID, key, Field.Store.NO));
        document.add(new NumericDocValuesField(NUMBER, id));
        document.add(new KnnFloatVectorField(VECTOR, vector.clone(), similarity));
        writer.updateDocument(new Term(ID, key), document);
    }

    void commit() throws IOException {
        writer.commit();
    }

    /** Opens a reader on the documents written so far and returns the number of segments. */
    int open() throws IOException {
        DirectoryReader opened = DirectoryReader.open(writer);
        reader = opened;
        searcher = new IndexSearcher(opened);
        return opened.leaves().size();
    }

    private IndexSearcher opened() {
        IndexSearcher open = searcher;
        if (open == null) {
            throw new IllegalStateException("index is not open");
        }
        return open;
    }

    /** Searches, resolves the hits to point ids and returns their number. */
    int search(float[] query, int width, int[] found) throws IOException {
        IndexSearcher open = opened();
        ScoreDoc[] near = open.search(new KnnFloatVectorQuery(VECTOR, query, width), found.length).scoreDocs;
        for (int i = 0; i < near.length; i++) {
            LeafReaderContext leaf = open.getIndexReader()
                    .leaves()
                    .get(ReaderUtil.subIndex(near[i].doc, open.getIndexReader().leaves()));
            NumericDocValues numbers = leaf.reader().getNumericDocValues(NUMBER);
            int inLeaf = near[i].doc - leaf.docBase;
            if (numbers == null || !numbers.advanceExact(inLeaf)) {
                throw new IOException("document " + near[i].doc + " has no id doc value");
            }
            found[i] = (int) numbers.longValue();
        }
        return near.length;
    }

    /** Runs {@link #search} and discards the hits. Throws only unchecked exceptions, for use in an executor. */
    void searchOnce(float[] query, int width) {
        try {
            int count = search(query, width, new int[10]);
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
        files.close();
    }
}
