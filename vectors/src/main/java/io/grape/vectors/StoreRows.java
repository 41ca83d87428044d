package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.platform.RowHash;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowPosition;
import io.grape.vectors.segment.DenseVectors;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.StoreFiles;

/** Gives a graph access to the published rows of one dense column. Usable by any thread that holds a reader pin. */
final class StoreRows implements RowVectors {
    private final RowTable table;
    private final RecordTable records;
    private final Column column;
    private final DenseVectors vectors;
    private final boolean hasShardKeys;

    StoreRows(RowTable table, Column column, DenseVectors vectors, boolean hasShardKeys) {
        this.table = table;
        this.records = table.files().rows();
        this.column = column;
        this.vectors = vectors;
        this.hasShardKeys = hasShardKeys;
    }

    @Override
    public long rowCount() {
        return table.rowCount();
    }

    @Override
    public long nextFileBytes() {
        return table.nextFileBytes();
    }

    @HotPath
    @Override
    public boolean hasVector(int row) {
        return vectors.has(row);
    }

    @Override
    public boolean isKeyRecord(int row) {
        return hasShardKeys && RowPosition.isKeyRecord(records.get(row, StoreFiles.ID_HIGH));
    }

    @HotPath
    @Override
    public long address(int row) {
        return vectors.address(row);
    }

    @HotPath
    @Override
    public long prefetch(int row) {
        return row < vectors.firstRow() ? 0 : vectors.prefetch(row) + table.deletedAt(row);
    }

    @HotPath
    @Override
    public Metric metric() {
        return column.metric();
    }

    @HotPath
    @Override
    public int elementBytes() {
        return column.datatype().bytes();
    }

    @Override
    public int strideBytes() {
        return DenseVectors.strideBytes(column);
    }

    @Override
    public long sequence() {
        return table.publishedAcquire();
    }

    @HotPath
    @Override
    public boolean isLiveAt(int row, long sequence) {
        return deletedAt(row) > (sequence == LATEST ? sequence() : sequence);
    }

    @HotPath
    @Override
    public long deletedAt(int row) {
        return vectors.has(row) ? table.deletedAt(row) : 0;
    }

    @HotPath
    @Override
    public long createdAt(int row) {
        return records.get(row, StoreFiles.SEQUENCE);
    }

    @HotPath
    @Override
    public int predecessor(int row) {
        int previous = (int) records.get(row, StoreFiles.PREVIOUS_ROW);
        return vectors.has(row)
                        && vectors.has(previous)
                        && vectors.unverifiedChecksum(previous) == vectors.unverifiedChecksum(row)
                ? previous
                : -1;
    }

    @Override
    public int deletionCount(long sequence) {
        return table.files().deletions().countUpTo(StoreFiles.SEQUENCE, sequence);
    }

    @Override
    public int deletedRow(int index) {
        return (int) table.files().deletions().get(index, StoreFiles.ROW);
    }

    @Override
    public long fingerprint(int row) {
        return RowHash.ofPoint(
                records.get(row, StoreFiles.ID_HIGH),
                records.get(row, StoreFiles.ID_LOW),
                createdAt(row),
                vectors.has(row) ? table.checksum(row, vectors) : 0);
    }

    @Override
    public void readAhead(int row) {
        vectors.readAhead(row, 1);
    }

    CopyIndex newCopyIndex() {
        return new CopyIndex(table, column, vectors);
    }

    Column column() {
        return column;
    }

    /** Verifies the record and the vector of a row. */
    void verify(int row, Row scratch) {
        readAhead(row);
        table.readDense(row, vectors, table.readId(row, LATEST, scratch));
    }
}
