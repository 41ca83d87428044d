package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.platform.PageProbe;
import io.grape.vectors.model.Row;

/**
 * Asks the kernel for the vectors and blobs that one reader is about to use. They are mapped for random access, so
 * each page would otherwise cost a fault that waits for the disk. A reader announces a batch of scattered rows with
 * {@link #request}, and {@link #onRead} recognizes a scan and reads ahead of it. A scan in another order,
 * such as that of ids or shards, gets whole blocks of blobs once it returns to them.
 *
 * <p>While the data is in memory, a batch costs at most one system call. Not thread-safe; the caller must hold a pin.
 */
public final class RowPrefetcher {
    /** The data counts as cached again after this many successive probes have found their page. */
    private static final int PROBES_AFTER_MISS = 128;

    /** After this many successive probes have found their page, only one in {@link #RARE_PROBE_INTERVAL} is made. */
    private static final int PROBES_BEFORE_SAMPLING = 1024;

    private static final int RARE_PROBE_INTERVAL = 16;

    /** A scan reads rows in ascending order, and skips at most this many at a time. */
    private static final int MAX_SCAN_STEP_ROWS = 32;

    private static final int MIN_SCAN_READS = 16;
    private static final int MAX_WINDOW_ROWS = 1_024;

    /** Reading a gap of this size between two blobs costs less than another request. */
    private static final int MAX_GAP_WORDS = (16 << 10) / Long.BYTES;

    /** This many unannounced reads of scattered blobs in succession are a scan in some other order. */
    private static final int MIN_SCATTERED_READS = 64;

    private static final int BLOCK_WORDS = PageProbe.MAX_BYTES / Long.BYTES;

    /** More than one small value occupies. */
    private static final int MIN_CACHED_BLOCK_PAGES = 3;

    private final RowTable table;
    private final StoreFiles files;
    private final MappedArray blobs;
    private final PageProbe probe = new PageProbe();
    private int remainingProbes;
    private long probesSinceMiss;

    private long scatteredReads;
    private int lastRow;
    private int scanReads;

    /** A bit for each column that the scan reads, at its id modulo 64. Ids that share a bit only cause extra reads. */
    private long scannedDenseColumns;

    private boolean scansPayloads;
    private boolean scansOtherBlobs;

    /** The rows that were requested last. The next window is due when the scan enters this one. */
    private int windowStart;

    private int windowEnd;

    /** Creates a prefetcher for one reader of a table. */
    public RowPrefetcher(RowTable table) {
        this.table = table;
        this.files = table.files();
        this.blobs = files.blobs().array();
    }

    /**
     * Starts reading a value of a row, without waiting for it.
     *
     * @param columnId a column, {@link Row#PAYLOAD} or {@link Row#ALL_VALUES}
     * @return false if the data appears to be in memory, so that the rest of the batch need not be requested
     */
    @HotPath
    public boolean request(int row, int columnId) {
        scatteredReads = 0;
        if (selects(columnId, Row.PAYLOAD)) {
            requestBlobs(row, row + 1, true);
        }
        for (StoredColumn column : files.columns()) {
            if (selects(columnId, column.id())) {
                DenseVectors dense = column.dense();
                if (dense == null) {
                    requestBlobs(row, row + 1, false);
                } else {
                    requestVectors(dense, row, row + 1);
                }
            }
        }
        return remainingProbes > 0;
    }

    /** Reports that a value is about to be read. The argument is as for {@link #request}. */
    @HotPath
    public void onRead(int row, int columnId) {
        if (row < lastRow || row - lastRow > MAX_SCAN_STEP_ROWS) {
            scanReads = 0;
            scannedDenseColumns = 0;
            scansPayloads = false;
            scansOtherBlobs = false;
            windowStart = 0;
            windowEnd = 0;
        }
        boolean isNewRow = row != lastRow;
        scanReads += isNewRow ? 1 : 0;
        lastRow = row;
        scansPayloads |= selects(columnId, Row.PAYLOAD);
        for (StoredColumn column : files.columns()) {
            if (selects(columnId, column.id())) {
                scansOtherBlobs |= column.dense() == null;
                scannedDenseColumns |= column.dense() == null ? 0 : 1L << column.id();
            }
        }
        if (scanReads >= MIN_SCAN_READS && row >= windowStart) {
            // The window grows with the scan, which bounds what a short one reads in vain.
            windowStart = Math.max(row, windowEnd);
            windowEnd = windowStart
                    + Math.min(files.rows().count() - windowStart, Math.min(scanReads / 2, MAX_WINDOW_ROWS));
            requestWindow();
        } else if (scanReads < MIN_SCAN_READS
                && (scansPayloads || scansOtherBlobs)
                && isNewRow
                && ++scatteredReads > MIN_SCATTERED_READS) {
            requestBlockIfRevisited(row);
        }
    }

    @HotPath
    private void requestBlockIfRevisited(int row) {
        if (remainingProbes == 0 && scatteredReads % MIN_SCATTERED_READS != 0) {
            return;
        }
        long word = RecordTable.field(recordOf(row, scansPayloads), StoreFiles.BLOB_START);
        if (word < blobs.countAcquire() && probe(blobs.address(word))) {
            long from = word & -BLOCK_WORDS;
            long probedBytes = (long) blobs.contiguousEntries(from) * Long.BYTES;
            if (probe.cachedPages(blobs.address(from), probedBytes) >= MIN_CACHED_BLOCK_PAGES) {
                blobs.startReading(from, Math.min(from + BLOCK_WORDS, blobs.countAcquire()));
            }
        }
    }

    /** Keeps the reads of many small requests from adding up to a scan. */
    @HotPath
    void endRequest() {
        scatteredReads = 0;
    }

    @HotPath
    private static boolean selects(int selection, int columnId) {
        return selection == columnId || selection == Row.ALL_VALUES;
    }

    @HotPath
    private void requestWindow() {
        if (scansPayloads) {
            requestBlobs(windowStart, windowEnd, true);
        }
        if (scansOtherBlobs) {
            requestBlobs(windowStart, windowEnd, false);
        }
        for (StoredColumn column : files.columns()) {
            DenseVectors dense = column.dense();
            if (dense != null && (scannedDenseColumns & 1L << column.id()) != 0) {
                requestVectors(dense, windowStart, windowEnd);
            }
        }
    }

    @HotPath
    private void requestVectors(DenseVectors dense, int fromRow, int toRow) {
        long from = Math.max(0, fromRow - dense.firstRow());
        long to = Math.min(toRow - dense.firstRow(), dense.array().countAcquire());
        if (requestEntries(dense.array(), from, to)) {
            dense.checksumArray().startReading(from, to);
        }
    }

    /** Requests the blobs of some rows in few ranges. */
    @HotPath
    private void requestBlobs(int fromRow, int toRow, boolean isPayload) {
        long from = 0;
        long to = 0;
        for (int row = fromRow; row < toRow; row++) {
            long record = recordOf(row, isPayload);
            long start = RecordTable.field(record, StoreFiles.BLOB_START);
            if (from == to || start < to || start > to + MAX_GAP_WORDS) {
                if (from < to && !requestEntries(blobs, from, to)) {
                    return;
                }
                from = start;
            }
            // A record may also have large values that the reader does not need.
            to = Math.min(RecordTable.field(record, StoreFiles.BLOB_END), start + BlobLog.LARGE_VALUE_WORDS);
        }
        requestEntries(blobs, from, to);
    }

    /** Returns whether pages were missing recently. */
    @HotPath
    private boolean requestEntries(MappedArray array, long from, long to) {
        if (from < to) {
            // The first page of a window may have been read with the previous one.
            probe(array.address(to - 1));
            if (remainingProbes > 0) {
                array.startReading(from, to);
            }
        }
        return remainingProbes > 0;
    }

    /** Returns whether an address is on disk, and remembers the outcome. */
    @HotPath
    private boolean probe(long address) {
        boolean isSkipped = probesSinceMiss > PROBES_BEFORE_SAMPLING && probesSinceMiss % RARE_PROBE_INTERVAL != 0;
        boolean isOnDisk = !isSkipped && probe.isOnDisk(address);
        probesSinceMiss = isOnDisk ? 0 : probesSinceMiss + 1;
        remainingProbes = isOnDisk ? PROBES_AFTER_MISS : Math.max(0, remainingProbes - 1);
        return isOnDisk;
    }

    @HotPath
    private long recordOf(int row, boolean isPayload) {
        return isPayload ? table.recordAt(row, RowTable.LATEST) : table.vectorRecordAt(row, RowTable.LATEST);
    }
}
