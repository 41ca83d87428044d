package io.grape.vectors.segment;

import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks ranges of a {@link StoreImage} against the checksums that were computed when the data was written, so that a
 * checkpoint never gives damaged bytes a new, valid block checksum. Not thread-safe.
 */
public final class ImageVerifier implements AutoCloseable {
    private final StoreImage image;
    private final MismatchHandler handler;
    private final Row scratch = new Row();
    private @Nullable StoreFiles mapped;
    private boolean hasDamagedValue;
    private boolean isIntact;

    /** The worst finding in a range. */
    public enum Result {
        /** Every record and value is valid. */
        INTACT,
        /** Only bytes that belong to no value have changed, which loses nothing. */
        DAMAGED_PADDING,
        /** A vector or payload was reported to the handler. */
        DAMAGED_VALUE
    }

    /** Creates a verifier, which maps the files when it is first used. */
    public ImageVerifier(StoreImage image, MismatchHandler onDamagedValue) {
        this.image = image;
        this.handler = (row, mismatch) -> {
            hasDamagedValue = true;
            onDamagedValue.onMismatch(row, mismatch);
        };
    }

    /**
     * Verifies every record and value that overlaps a range. Call it after reading the range.
     *
     * @throws VectorsException with {@code CORRUPT_FILE}
     */
    public Result verify(int file, long offset, int length) {
        hasDamagedValue = false;
        isIntact = true;
        if (mapped == null) {
            mapped = new StoreFiles(image.directory(), image.manifest(), new DiskBudget(0, _ -> 0), _ -> {});
        }
        StoreFiles files = mapped;
        StoreImage.ImageFile location = image.locate(file);
        SegmentLayout layout = location.series().layout();
        for (int array = 0; array < 2; array++) {
            long from = Math.max(offset, location.start(array)) - location.start(array);
            long to = Math.min(offset + length, location.usedEnd(array)) - location.start(array);
            if (from < to) {
                long base = layout.firstEntry(location.index());
                verifyEntries(
                        files,
                        location.series(),
                        array,
                        base + from / layout.width(array),
                        base + Math.ceilDiv(to, layout.width(array)));
            }
        }
        if (hasDamagedValue) {
            return Result.DAMAGED_VALUE;
        }
        return isIntact ? Result.INTACT : Result.DAMAGED_PADDING;
    }

    private void verifyEntries(StoreFiles files, StoreImage.Series series, int array, long from, long to) {
        switch (series.contents()) {
            case ROWS -> verifyRecords(array == 0 ? files.rows() : files.deletions(), from, to);
            case REVISIONS -> verifyRecords(files.revisions(), from, to);
            case BLOBS -> {
                verifyBlobs(files, false, from, to);
                verifyBlobs(files, true, from, to);
            }
            case VECTORS -> verifySlots(files, series.columnId(), array == 1, (int) from, (int) to);
        }
    }

    private static void verifyRecords(RecordTable table, long from, long to) {
        for (int i = (int) from; i < (int) to; i++) {
            table.verify(i);
        }
    }

    private void verifyBlobs(StoreFiles files, boolean ofRevisions, long from, long to) {
        RecordTable owners = ofRevisions ? files.revisions() : files.rows();
        int end = owners.countUpTo(StoreFiles.BLOB_START, to - 1);
        for (int i = owners.countUpTo(StoreFiles.BLOB_END, from); i < end; i++) {
            long record = owners.verify(i);
            int row = ofRevisions ? (int) RecordTable.field(record, StoreFiles.ROW) : i;
            isIntact &= files.verifyBlobs(record, row, scratch, handler);
        }
    }

    private void verifySlots(StoreFiles files, int columnId, boolean withVectors, int from, int to) {
        StoredColumn column = Objects.requireNonNull(StoreFiles.find(files.columns(), columnId));
        DenseVectors dense = Objects.requireNonNull(column.dense());
        for (int row = dense.firstRow() + from; row < dense.firstRow() + to; row++) {
            if (withVectors) {
                files.verifyVector(dense, row, scratch, handler);
                isIntact &= dense.has(row) || dense.isZero(row);
            } else if (dense.has(row)) {
                try {
                    dense.checksum(row);
                } catch (VectorsException mismatch) {
                    handler.onMismatch(row, mismatch);
                }
            }
        }
    }

    @Override
    public void close() {
        if (mapped != null) {
            mapped.close();
        }
    }
}
