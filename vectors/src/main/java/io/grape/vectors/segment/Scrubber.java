package io.grape.vectors.segment;

import io.grape.platform.TransientPages;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Verifies all published data of a store in repeated passes, without adding vectors or payloads to the page cache. Used by one
 * thread, which must hold a pin.
 */
public final class Scrubber {
    private static final int MAX_LOADED_BYTES = 1 << 20;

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
        while (hasValuesLeft() && bytes < maxBytes) {
            bytes += verifyValues(Math.min(MAX_LOADED_BYTES, maxBytes - bytes));
        }
        for (; remainingDeletions > 0 && bytes < maxBytes; remainingDeletions--) {
            files.deletions().verify(remainingDeletions - 1);
            bytes += StoreFiles.DELETION_BYTES;
        }
        scratch.reset(0, 0, 0);
        isInPass = bytes > 0;
        return bytes;
    }

    private boolean hasValuesLeft() {
        return remainingRows > 0 || remainingRevisions > 0;
    }

    private long verifyValues(long maxBytes) {
        long bytes = 0;
        try (TransientPages pages = new TransientPages()) {
            while (hasValuesLeft() && bytes < maxBytes) {
                bytes += remainingRows > 0
                        ? verifyRows(maxBytes - bytes, pages)
                        : verifyRevisions(maxBytes - bytes, pages);
            }
        }
        return bytes;
    }

    private long verifyRows(long maxBytes, TransientPages pages) {
        List<DenseVectors> columns = Arrays.stream(files.columns())
                .map(StoredColumn::dense)
                .filter(Objects::nonNull)
                .toList();
        int rowBytes = StoreFiles.ROW_BYTES
                + columns.stream().mapToInt(dense -> dense.array().width()).sum();
        long bytes = 0;

        int first = loadBlobs(files.rows(), remainingRows, rowBytes, maxBytes, pages);
        for (DenseVectors dense : columns) {
            dense.array().load(Math.max(0, first - dense.firstRow()), (long) remainingRows - dense.firstRow(), pages);
        }
        for (; remainingRows > first; remainingRows--) {
            int row = remainingRows - 1;
            bytes += rowBytes + verifyBlobs(files.rows().verify(row), row);
            for (int i = 0; i < columns.size(); i++) {
                files.verifyVector(columns.get(i), row, scratch, handler);
            }
        }
        return bytes;
    }

    private long verifyRevisions(long maxBytes, TransientPages pages) {
        long bytes = 0;

        int first = loadBlobs(files.revisions(), remainingRevisions, StoreFiles.REVISION_BYTES, maxBytes, pages);
        for (; remainingRevisions > first; remainingRevisions--) {
            long record = files.revisions().verify(remainingRevisions - 1);
            bytes += StoreFiles.REVISION_BYTES + verifyBlobs(record, (int) RecordTable.field(record, StoreFiles.ROW));
        }
        return bytes;
    }

    /** Loads the blobs of a batch of records before {@code end}, and returns the first. Blobs of other records end the batch. */
    private int loadBlobs(RecordTable records, int end, int fixedBytes, long maxBytes, TransientPages pages) {
        long blobEnd = records.get(end - 1, StoreFiles.BLOB_END);
        long blobStart = blobEnd;
        int first = end;
        for (long bytes = 0; bytes < maxBytes && first > 0; first--) {
            long record = records.verify(first - 1);
            if (RecordTable.field(record, StoreFiles.BLOB_END) != blobStart) {
                break;
            }
            blobStart = RecordTable.field(record, StoreFiles.BLOB_START);
            bytes += fixedBytes + StoreFiles.blobBytes(record);
        }
        files.blobs().array().load(blobStart, blobEnd, pages);
        return first;
    }

    private long verifyBlobs(long record, int row) {
        files.verifyBlobs(record, row, scratch, handler);
        return StoreFiles.blobBytes(record);
    }
}
