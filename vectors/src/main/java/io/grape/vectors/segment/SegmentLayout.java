package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Column;

/**
 * The layout of a series of files named {@code name-0}, {@code name-1} and so on. Each has a {@link FileHeader} followed
 * by two arrays with the same number of fixed-width entries. Both arrays continue in the next file.
 *
 * <p>Each file after the first is as large as all earlier ones together, up to a maximum. A small store therefore has
 * small files, and a large one needs few mappings.
 *
 * @param name prefix of the file names
 * @param minCapacity entries per array in the first file; a power of two of at least 16, which aligns the arrays to
 *     cache lines
 * @param maxCapacity entries per array in the largest files; a power of two
 * @param firstWidth entry size of the first array, in bytes
 * @param secondWidth entry size of the second array, or 0 if there is none
 */
record SegmentLayout(String name, int minCapacity, int maxCapacity, int firstWidth, int secondWidth) {
    // The positions of the arrays within the files of each kind.
    static final int ROWS = 0;
    static final int DELETIONS = 1;
    static final int REVISIONS = 0;
    static final int BLOB_WORDS = 0;
    static final int CHECK_WORDS = 0;
    static final int VECTORS = 1;

    /** Maximum size of the vectors in a file, as a multiple of the size of a payload file. */
    private static final int EXTENTS_PER_SEGMENT = 4;

    private static final String VECTORS_PREFIX = "segment-";
    private static final String BLOBS_NAME = "payload";

    private SegmentLayout(String name, StoreManifest.Sizes sizes, int maxCapacity, int firstWidth, int secondWidth) {
        this(
                name,
                Math.clamp(
                        Integer.highestOneBit(sizes.firstFileBytes() / (firstWidth + secondWidth)),
                        StoreManifest.Sizes.MIN_SEGMENT_ROWS,
                        maxCapacity),
                maxCapacity,
                firstWidth,
                secondWidth);
    }

    /** Rows and deletions. A row is deleted at most once, so a deletion never needs a new file. */
    static SegmentLayout ofRows(StoreManifest.Sizes sizes) {
        return new SegmentLayout("rows", sizes, sizes.segmentRows(), StoreFiles.ROW_BYTES, StoreFiles.DELETION_BYTES);
    }

    static SegmentLayout ofRevisions(StoreManifest.Sizes sizes) {
        return new SegmentLayout("revisions", sizes, sizes.segmentRows(), StoreFiles.REVISION_BYTES, 0);
    }

    static SegmentLayout ofBlobs(StoreManifest.Sizes sizes) {
        return new SegmentLayout(BLOBS_NAME, sizes, (int) (sizes.extentBytes() / Long.BYTES), Long.BYTES, 0);
    }

    /** Checksums and vectors of a dense column. */
    static SegmentLayout ofVectors(StoreManifest.Sizes sizes, Column column) {
        int stride = DenseVectors.strideBytes(column);
        long fitting = Long.highestOneBit(EXTENTS_PER_SEGMENT * sizes.extentBytes() / stride);
        int capacity = Math.clamp(fitting, StoreManifest.Sizes.MIN_SEGMENT_ROWS, sizes.segmentRows());
        return new SegmentLayout(VECTORS_PREFIX + column.id(), sizes, capacity, Long.BYTES, stride);
    }

    /** Returns whether the files hold vectors or blobs, which need not fit in memory. */
    boolean holdsValues() {
        return name.startsWith(VECTORS_PREFIX) || name.equals(BLOBS_NAME);
    }

    String fileName(int index) {
        return name + "-" + index;
    }

    /** Returns the index of the file that holds an entry. */
    @HotPath
    int fileOf(long entry) {
        int growing = (int) Math.min(entry, maxCapacity - 1L) >>> Integer.numberOfTrailingZeros(minCapacity);
        return Integer.SIZE
                - Integer.numberOfLeadingZeros(growing)
                + (int) (entry >>> Integer.numberOfTrailingZeros(maxCapacity));
    }

    /** Returns the number of entries in the files before the given one. */
    @HotPath
    long firstEntry(int file) {
        int doublings = Integer.numberOfTrailingZeros(maxCapacity) - Integer.numberOfTrailingZeros(minCapacity);
        if (file > doublings) {
            return (long) maxCapacity * (file - doublings);
        }
        return file == 0 ? 0 : (long) minCapacity << (file - 1);
    }

    int capacity(int file) {
        return (int) (firstEntry(file + 1) - firstEntry(file));
    }

    /** Saturates, so that the counts of a damaged manifest cannot overflow. */
    @HotPath
    int fileCount(long entries) {
        return entries <= 0 ? 0 : fileOf(Math.min(entries - 1, (long) maxCapacity << 30)) + 1;
    }

    int width(int array) {
        return array == 0 ? firstWidth : secondWidth;
    }

    long offset(int file, int array) {
        return FileHeader.BYTES + (array == 0 ? 0 : (long) capacity(file) * firstWidth);
    }

    long fileBytes(int file) {
        return totalBytes(file + 1) - totalBytes(file);
    }

    /** Returns the total length of the first {@code files} files. */
    @HotPath
    long totalBytes(int files) {
        return (long) files * FileHeader.BYTES + firstEntry(files) * (firstWidth + secondWidth);
    }
}
