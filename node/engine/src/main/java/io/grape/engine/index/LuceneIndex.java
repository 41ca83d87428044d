package io.grape.engine.index;

import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.search.StoreView;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.codecs.PostingsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.LogByteSizeMergePolicy;
import org.apache.lucene.index.LogMergePolicy;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.NoLockFactory;
import org.apache.lucene.util.IOUtils;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Brings the Lucene files of one store up to date with its rows, a batch at a time. Not thread-safe. */
final class LuceneIndex implements Closeable {
    /** Every batch ends with a flush, so only one index per node holds a buffer. */
    private static final int BUFFER_MIB = 16;

    /** Merges run on the indexing thread. Limiting their inputs bounds the delay to other stores. */
    private static final int MAX_MERGE_INPUT_MIB = 32;

    /** All segments are merged once one row in this many is new, so such merges copy at most that many rows per write. */
    private static final int ROWS_PER_NEW_ROW = 4;

    private static final int MAX_ROWS_PER_DELETE = 1 << 16;

    /** Bounds the rows that are left without a document, and that searches must read, when a batch runs out of time. */
    static final int MAX_ROWS_PER_REPLACEMENT = 1024;

    /** Would print Lucene's choice of SIMD code to standard error. The reference keeps the level from being lost. */
    private static final Logger SIMD_LOG = Logger.getLogger("org.apache.lucene.internal.vectorization");

    static {
        SIMD_LOG.setLevel(Level.SEVERE);
    }

    /** Each segment records the format of each field, so Lucene's own codec reads what this one writes. */
    static final Codec CODEC = new Lucene104Codec() {
        private final PostingsFormat sparse = new SparsePostingsFormat();

        @Override
        public PostingsFormat getPostingsFormatForField(String field) {
            return SparseField.isName(field) ? sparse : super.getPostingsFormatForField(field);
        }
    };

    private final IndexWriter writer;
    private final KeptDocuments kept;
    private final RoaringBitmap indexed = new RoaringBitmap();
    private final RoaringBitmap pending = new RoaringBitmap();

    /** Indexed rows whose documents were built for an earlier layout. */
    private final RoaringBitmap outdated = new RoaringBitmap();
    /** Rows that have no document because a value is damaged. Searches read them, and fail if they need that value. */
    private final RoaringBitmap damaged = new RoaringBitmap();

    private Map<IndexReader.CacheKey, Integer> firstRows = Map.of();
    private IndexLayout layout;
    private IndexLayout usable;
    private long sequence;
    private long rowsRead;
    private long rowsReadAtFullMerge;

    private LuceneIndex(IndexWriter writer, IndexLayout layout) {
        this.writer = writer;
        this.kept = new KeptDocuments(writer);
        this.layout = layout;
        this.usable = layout;
    }

    /** Opens or creates the files. Call {@link #recover} next. */
    static LuceneIndex open(Path path, IndexLayout layout) throws IOException {
        // This policy merges only adjacent segments, which keeps rows consecutive.
        LogByteSizeMergePolicy merges = new LogByteSizeMergePolicy();
        merges.setMaxMergeMB(MAX_MERGE_INPUT_MIB);
        merges.setMaxMergeMBForForcedMerge(MAX_MERGE_INPUT_MIB);
        merges.setMinMergeMB(0.1);
        IndexWriterConfig config = new IndexWriterConfig(null)
                .setCodec(CODEC)
                .setRAMBufferSizeMB(BUFFER_MIB)
                .setSimilarity(ScoredField.NORMS)
                .setMergePolicy(merges)
                .setMergeScheduler(new SerialMergeScheduler())
                .setMaxFullFlushMergeWaitMillis(0)
                .setCommitOnClose(false);
        // The store holds the lock on the parent directory.
        Directory directory = new ChecksummedDirectory(new MMapDirectory(path, NoLockFactory.INSTANCE));
        return new LuceneIndex(new IndexWriter(directory, config), layout);
    }

    /**
     * Keeps the documents that match their rows, and schedules all other rows for indexing. Comparing contents instead
     * of sequence numbers is correct whether the store is ahead of the index, was rolled back, or has another history.
     * Only rows with another fingerprint are read.
     */
    void recover(StoreView view, BooleanSupplier cancelled) throws IOException {
        DocumentBuilder documents = new DocumentBuilder(layout);
        RoaringBitmap invalid = new RoaringBitmap();
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            for (LeafReaderContext leaf : reader.leaves()) {
                IndexSegment.RowLookup lookup = new IndexSegment(leaf.reader(), -1).rowLookup();
                NumericDocValues fingerprints = DocValues.getNumeric(leaf.reader(), DocumentBuilder.FINGERPRINT);
                while (fingerprints.nextDoc() != DocIdSetIterator.NO_MORE_DOCS && !cancelled.getAsBoolean()) {
                    int row = lookup.row(fingerprints.docID());
                    if (row != StoreView.NO_ROW) {
                        boolean valid =
                                view.isLive(row) && documents.fingerprint(view, row) == fingerprints.longValue();
                        (valid ? indexed : invalid).add(row);
                    }
                }
            }
        }
        RoaringBitmap unchanged = kept.among(invalid, view, documents, cancelled);
        indexed.or(unchanged);
        delete(RoaringBitmap.andNot(invalid, unchanged));
        pending.add(0L, view.rowCount());
        pending.andNot(indexed);
        sequence = view.sequence();
    }

    ChecksummedDirectory files() {
        return (ChecksummedDirectory) writer.getDirectory();
    }

    /** Returns the number of rows that were read to build documents since the files were opened. */
    long rowsRead() {
        return rowsRead;
    }

    /** Returns the number of rows that are known to need a new document. */
    long backlog() {
        return pending.getLongCardinality() + outdated.getLongCardinality();
    }

    /** Changes the layout. Unchanged fields remain usable while the documents are replaced. */
    void define(IndexLayout next) {
        if (!next.equals(layout)) {
            layout = next;
            usable = usable.intersect(next);
            outdated.or(indexed);
            kept.forget(indexed);
        }
    }

    /** Advances to the view's sequence number, and indexes up to {@code maxRows} live rows of the backlog. */
    void update(StoreView view, int maxRows, BooleanSupplier stop) throws IOException {
        RoaringBitmap changed = new RoaringBitmap();
        view.forEachChangedRow(sequence, changed::add);
        sequence = view.sequence();
        DocumentBuilder documents = new DocumentBuilder(layout);
        changed.andNot(kept.among(RoaringBitmap.and(changed, indexed), view, documents, stop));
        pending.or(changed);
        damaged.andNot(changed);
        // Rows without any document come first, because every search has to read them.
        int remaining = maxRows - indexPending(view, documents, maxRows, stop);
        while (remaining > 0 && !outdated.isEmpty() && !stop.getAsBoolean()) {
            pending.or(outdated.limit(Math.min(remaining, MAX_ROWS_PER_REPLACEMENT)));
            remaining -= indexPending(view, documents, remaining, stop);
        }
        if (outdated.isEmpty()) {
            usable = layout;
        }
        if (isRenewalDue()) {
            kept.renew(view, documents);
        }
    }

    /** Returns whether {@link #update} would renew fingerprints, which only saves work after a restart. */
    boolean isRenewalDue() {
        return kept.isRenewalDue(indexed.getLongCardinality());
    }

    /** Deletes the documents of all pending rows, indexes up to {@code maxRows} of them and returns their number. */
    private int indexPending(StoreView view, DocumentBuilder documents, int maxRows, BooleanSupplier stop)
            throws IOException {
        delete(RoaringBitmap.and(pending, indexed));
        IntIterator rows = pending.getIntIterator();
        int row = -1;
        int added = 0;
        while (added < maxRows && rows.hasNext() && !stop.getAsBoolean()) {
            row = rows.next();
            if (view.isLive(row)) {
                try {
                    documents.add(view, row, writer);
                    indexed.add(row);
                } catch (DamagedPointException recordedByStore) {
                    damaged.add(row);
                }
                added++;
                rowsRead++;
            }
        }
        pending.remove(0L, row + 1L);
        return added;
    }

    /**
     * Merges all small segments after a load, and otherwise neighbors of similar size, because a query looks up its terms in each
     * segment. Doing so after every batch would slow a bulk load.
     */
    void reduceSegments() throws IOException {
        if ((rowsRead - rowsReadAtFullMerge) * ROWS_PER_NEW_ROW >= indexed.getLongCardinality()) {
            rowsReadAtFullMerge = rowsRead;
            writer.forceMerge(1);
            return;
        }
        var merges = (LogMergePolicy) writer.getConfig().getMergePolicy();
        merges.setMergeFactor(2);
        try {
            writer.maybeMerge();
        } finally {
            merges.setMergeFactor(LogMergePolicy.DEFAULT_MERGE_FACTOR);
        }
    }

    /** Flushes the buffered documents and returns a snapshot, which the caller releases. */
    IndexSnapshot snapshot() throws IOException {
        DirectoryReader reader = DirectoryReader.open(writer);
        try {
            List<IndexSegment> segments = new ArrayList<>();
            Map<IndexReader.CacheKey, Integer> known = new HashMap<>();
            for (LeafReaderContext leaf : reader.leaves()) {
                IndexReader.CacheKey key = leaf.reader().getCoreCacheHelper().getKey();
                Integer firstRow = firstRows.get(key);
                segments.add(
                        firstRow == null ? IndexSegment.of(leaf.reader()) : new IndexSegment(leaf.reader(), firstRow));
                known.put(key, segments.getLast().firstRow());
            }
            firstRows = known;
            indexed.runOptimize();
            return new IndexSnapshot(
                    reader,
                    segments,
                    usable,
                    sequence,
                    indexed.clone(),
                    RoaringBitmap.or(pending, damaged),
                    new Object());
        } catch (IOException | RuntimeException ex) {
            IOUtils.closeWhileHandlingException(reader);
            throw ex;
        }
    }

    /** Makes the documents durable, which only saves work after a restart. */
    void commit() throws IOException {
        if (writer.hasUncommittedChanges()) {
            writer.commit();
        }
    }

    /** Returns the names of the files of the last commit, which are immutable. */
    Collection<String> committedFiles() throws IOException {
        return SegmentInfos.readLatestCommit(writer.getDirectory()).files(true);
    }

    /** Discards uncommitted changes. Snapshots remain readable until they are released. */
    @Override
    public void close() throws IOException {
        IOUtils.close(writer, writer.getDirectory());
    }

    private void delete(RoaringBitmap rows) throws IOException {
        indexed.andNot(rows);
        outdated.andNot(rows);
        kept.forget(rows);
        int[] batch = new int[Math.min(MAX_ROWS_PER_DELETE, rows.getCardinality())];
        for (var batches = rows.getBatchIterator(); batches.hasNext(); ) {
            writer.deleteDocuments(
                    IntPoint.newSetQuery(DocumentBuilder.ROW, Arrays.copyOf(batch, batches.nextBatch(batch))));
        }
    }
}
