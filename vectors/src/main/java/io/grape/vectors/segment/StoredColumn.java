package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.platform.RowHash;
import io.grape.vectors.model.Column;
import org.jspecify.annotations.Nullable;

/** A column of an open store, with its files and the totals of its live values. */
public final class StoredColumn {
    private final Column column;
    private final int firstRow;
    private final @Nullable DenseVectors dense;
    private long hash;
    private long liveBlobWords;

    StoredColumn(StoreManifest.ColumnState state, @Nullable DenseVectors dense) {
        this.column = state.column();
        this.firstRow = state.firstRow();
        this.dense = dense;
        this.hash = state.hash();
        this.liveBlobWords = state.liveBlobWords();
    }

    /** Returns the definition. */
    @HotPath
    public Column column() {
        return column;
    }

    /** Returns the values of a dense column, or null if the values are blobs. */
    @HotPath
    public @Nullable DenseVectors dense() {
        return dense;
    }

    @HotPath
    int id() {
        return column.id();
    }

    @HotPath
    long hash() {
        return hash;
    }

    /** Adds a live value to the totals, or removes it if the sign is -1. Writer thread only. */
    @HotPath
    void count(int sign, int checksum, long blobWords) {
        hash += sign * RowHash.ofVector(column.id(), checksum);
        liveBlobWords += sign * blobWords;
    }

    /** Returns the space that the column would occupy after compaction. */
    long liveBytes(long liveRows) {
        return dense == null ? liveBlobWords * Long.BYTES : liveRows * (Long.BYTES + DenseVectors.strideBytes(column));
    }

    StoreManifest.ColumnState state() {
        return new StoreManifest.ColumnState(column, firstRow, hash, liveBlobWords);
    }
}
