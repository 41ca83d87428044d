package io.grape.benchmarks.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TopScoreDocCollectorManager;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.QueryBuilder;

/** Lucene with its default similarity and merge policy. It counts no hits, so that it prunes from the start. */
final class LuceneTexts implements TextEngine {
    private static final String ID = "id";
    private static final String TEXT = "text";

    private final FieldType type = new FieldType();
    private final IndexWriter writer;
    private IndexSearcher searcher;

    private LuceneTexts(IndexWriter writer, DirectoryReader reader) {
        this.writer = writer;
        this.searcher = new IndexSearcher(reader);
        type.setIndexOptions(IndexOptions.DOCS_AND_FREQS);
    }

    static LuceneTexts create(Path directory) throws IOException {
        IndexWriterConfig config = new IndexWriterConfig(new StandardAnalyzer())
                .setMergeScheduler(new SerialMergeScheduler())
                .setCommitOnClose(false);
        IndexWriter writer = new IndexWriter(new MMapDirectory(directory), config);
        return new LuceneTexts(writer, DirectoryReader.open(writer));
    }

    @Override
    public void add(int id, String text) throws IOException {
        writer.addDocument(List.of(new IntPoint(ID, id), new Field(TEXT, text, type)));
    }

    @Override
    public void delete(int id) throws IOException {
        writer.deleteDocuments(IntPoint.newExactQuery(ID, id));
    }

    @Override
    public void refresh() throws IOException {
        searcher.getIndexReader().close();
        searcher = new IndexSearcher(DirectoryReader.open(writer));
    }

    @Override
    public double[] search(String words, int limit) throws IOException {
        Query query = new QueryBuilder(writer.getAnalyzer()).createBooleanQuery(TEXT, words);
        return Arrays.stream(searcher.search(query, new TopScoreDocCollectorManager(limit, limit)).scoreDocs)
                .mapToDouble(hit -> hit.score)
                .toArray();
    }

    @Override
    public void close() throws IOException {
        IOUtils.close(searcher.getIndexReader(), writer, writer.getDirectory());
    }
}
