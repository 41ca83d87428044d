package io.grape.engine.index;

import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Keeps the documents of rows that changed in nothing that is indexed, such as a dense vector or another payload key. Comparing
 * the {@linkplain DocumentBuilder#content content} costs far less than analysing a text again. Not thread-safe.
 *
 * <p>A kept document has an old fingerprint, so a restart has to read its row. Lucene rewrites all fingerprints of a segment to
 * change one, and they are therefore renewed only once many are old.
 */
final class KeptDocuments {
    private static final int ROWS_PER_OLD_FINGERPRINT = 16;

    /** Lucene holds several hundred bytes of heap for each renewal until the next snapshot. */
    private static final int MAX_RENEWALS = 1 << 14;

    private final IndexWriter writer;
    private final RoaringBitmap withOldFingerprint = new RoaringBitmap();

    KeptDocuments(IndexWriter writer) {
        this.writer = writer;
    }

    /** Returns those rows whose documents can stay. After {@code stop}, the remaining ones count as changed. */
    RoaringBitmap among(RoaringBitmap rows, StoreView view, DocumentBuilder documents, BooleanSupplier stop)
            throws IOException {
        RoaringBitmap kept = new RoaringBitmap();
        if (rows.isEmpty()) {
            return kept;
        }
        // The documents of a split row are added together and have the same content, so the first one decides.
        RoaringBitmap compared = new RoaringBitmap();
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            for (LeafReaderContext leaf : reader.leaves()) {
                IndexSegment segment = new IndexSegment(leaf.reader(), -1);
                IndexSegment.RowLookup lookup = segment.rowLookup();
                BinaryDocValues contents = DocValues.getBinary(leaf.reader(), DocumentBuilder.CONTENT);
                for (int doc : segment.docsOf(rows)) {
                    int row = lookup.row(doc);
                    if (row == StoreView.NO_ROW || !view.isLive(row) || !compared.checkedAdd(row)) {
                        continue;
                    }
                    if (stop.getAsBoolean()) {
                        break;
                    }
                    if (contents.advanceExact(doc) && contents.binaryValue().equals(content(view, row, documents))) {
                        kept.add(row);
                    }
                }
            }
        }
        withOldFingerprint.or(kept);
        return kept;
    }

    /** Returns null for a damaged row, which indexing then sets aside. */
    private static @Nullable BytesRef content(StoreView view, int row, DocumentBuilder documents) {
        try {
            return documents.content(view, row);
        } catch (DamagedPointException _) {
            return null;
        }
    }

    /** Call for rows whose documents are deleted, or were built for another layout. */
    void forget(RoaringBitmap rows) {
        withOldFingerprint.andNot(rows);
    }

    boolean isRenewalDue(long indexedRows) {
        return withOldFingerprint.getLongCardinality() * ROWS_PER_OLD_FINGERPRINT > indexedRows;
    }

    /** Renews some of the old fingerprints. Every kept document must describe its row in the view. */
    void renew(StoreView view, DocumentBuilder documents) throws IOException {
        RoaringBitmap rows = withOldFingerprint.limit(MAX_RENEWALS);
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            for (LeafReaderContext leaf : reader.leaves()) {
                IndexSegment segment = new IndexSegment(leaf.reader(), -1);
                IndexSegment.RowLookup lookup = segment.rowLookup();
                for (int doc : segment.docsOf(rows)) {
                    int row = lookup.row(doc);
                    if (row != StoreView.NO_ROW) {
                        long fingerprint = documents.fingerprint(view, row);
                        writer.tryUpdateDocValue(
                                leaf.reader(),
                                doc,
                                new NumericDocValuesField(DocumentBuilder.FINGERPRINT, fingerprint));
                    }
                }
            }
        }
        forget(rows);
    }
}
