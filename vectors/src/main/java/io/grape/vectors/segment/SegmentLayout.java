package io.grape.vectors.segment;

import io.grape.vectors.model.Column;

/**
 * The layout of a series of equally sized files named {@code name-0}, {@code name-1} and so on. Each has a {@link
 * FileHeader} followed by two arrays of {@code capacity} fixed-width entries. Both arrays continue in the next file.
 *
 * @param name prefix of the file names
 * @param capacity entries per array and file; a power of two of at least 16, which aligns the arrays to cache lines
 * @param firstWidth entry size of the first array, in bytes
 * @param secondWidth entry size of the second array, or 0 if there is none
 */
record SegmentLayout(String name, int capacity, int firstWidth, int secondWidth) {
    /** Maximum size of the vectors in a file, as a multiple of the size of a payload file. */
    private static final int EXTENTS_PER_SEGMENT = 4;

    /** Rows and deletions. A row is deleted at most once, so a deletion never needs a new file. */
    static SegmentLayout ofRows(StoreManifest.Sizes sizes) {
        return new SegmentLayout("rows", sizes.segmentRows(), StoreFiles.ROW_BYTES, StoreFiles.DELETION_BYTES);
    }

    static SegmentLayout ofRevisions(StoreManifest.Sizes sizes) {
        return new SegmentLayout("revisions", sizes.segmentRows(), StoreFiles.REVISION_BYTES, 0);
    }

    static SegmentLayout ofBlobs(StoreManifest.Sizes sizes) {
        return new SegmentLayout("payload", (int) (sizes.extentBytes() / Long.BYTES), Long.BYTES, 0);
    }

    /** Checksums and vectors of a dense column. */
    static SegmentLayout ofVectors(StoreManifest.Sizes sizes, Column column) {
        int stride = DenseVectors.strideBytes(column);
        long fitting = Long.highestOneBit(EXTENTS_PER_SEGMENT * sizes.extentBytes() / stride);
        int capacity = Math.clamp(fitting, StoreManifest.Sizes.MIN_SEGMENT_ROWS, sizes.segmentRows());
        return new SegmentLayout("segment-" + column.id(), capacity, Long.BYTES, stride);
    }

    String fileName(int index) {
        return name + "-" + index;
    }

    int fileCount(long entries) {
        return (int) Math.min(Integer.MAX_VALUE, Math.ceilDiv(entries, capacity));
    }

    int width(int array) {
        return array == 0 ? firstWidth : secondWidth;
    }

    long offset(int array) {
        return FileHeader.BYTES + (array == 0 ? 0 : (long) capacity * firstWidth);
    }

    long fileBytes() {
        return offset(1) + (long) capacity * secondWidth;
    }
}
