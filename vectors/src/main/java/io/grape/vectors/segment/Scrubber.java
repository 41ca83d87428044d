package io.grape.vectors.segment;

import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;

/** Verifies all published data of a store in repeated passes. Used by one thread, which must hold a pin. */
public final class Scrubber {
    private final RowTable table;
    private final StoreFiles files;
    private final MismatchHandler handler;
    private boolean isInPass;

    // Counting down from the state at the start of a pass lets the pass end even if writes are faster.
    private int remainingRows;
    private int remainingRevisions;
    private int remainingDeletions;
    private final Row scratch = new Row();

    /** Creates a scrubber that has not started a pass. */
    public Scrubber(RowTable table) {
        this.table = table;
        this.files = table.files();
        this.handler = table.damage()::tolerate;
    }

    /**
     * Verifies about {@code maxBytes} more.
     *
     * @return the number of bytes verified, or 0 once at the end of each pass
     * @throws VectorsException with {@code CORRUPT_FILE}, except for damage that the store {@linkplain StoreDamage tolerates}
     */
    public long step(long maxBytes) {
        if (!isInPass) {
            files.verifyHeaders();
            remainingRows = table.rowCount();
            remainingRevisions = files.revisions().count();
            remainingDeletions = files.deletions().count();
        }
        long bytes = 0;
        for (; remainingRows > 0 && bytes < maxBytes; remainingRows--) {
            bytes += verifyRow(remainingRows - 1);
        }
        for (; remainingRevisions > 0 && bytes < maxBytes; remainingRevisions--) {
            long record = files.revisions().verify(remainingRevisions - 1);
            bytes += StoreFiles.REVISION_BYTES + verifyBlobs(record, (int) RecordTable.field(record, StoreFiles.ROW));
        }
        for (; remainingDeletions > 0 && bytes < maxBytes; remainingDeletions--) {
            files.deletions().verify(remainingDeletions - 1);
            bytes += StoreFiles.DELETION_BYTES;
        }
        scratch.reset(0, 0, 0);
        isInPass = bytes > 0;
        return bytes;
    }

    private long verifyBlobs(long record, int row) {
        files.verifyBlobs(record, row, scratch, handler);
        long words = RecordTable.field(record, StoreFiles.BLOB_END) - RecordTable.field(record, StoreFiles.BLOB_START);
        return words * Long.BYTES;
    }

    private long verifyRow(int row) {
        long bytes = StoreFiles.ROW_BYTES + verifyBlobs(files.rows().verify(row), row);
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            if (dense != null) {
                dense.readAhead(row, 1, -1);
                files.verifyVector(dense, row, scratch, handler);
                bytes += scratch.length(column.id());
            }
        }
        return bytes;
    }
}
