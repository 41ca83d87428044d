package io.grape.cli.ingest.format;

import org.jspecify.annotations.Nullable;

/**
 * Options for parsing an input file. Columns are identified by name or, in CSV and TSV, by 1-based number.
 *
 * @param format file format, or null to detect it
 * @param idColumn id column; if null, {@code id} if present, otherwise the row number
 * @param vectorColumn vector column; if null, {@code vector} or all columns other than the id and payload, depending
 *     on the format
 * @param payloadColumn payload column; if null, {@code payload} or none, depending on the format
 * @param dataset HDF5 dataset path; if null, {@code train} or the file's only dataset
 * @param firstId first id to assign when rows have no ids
 */
public record ReadOptions(
        @Nullable InputFormat format,
        @Nullable String idColumn,
        @Nullable String vectorColumn,
        @Nullable String payloadColumn,
        @Nullable String dataset,
        long firstId) {
    /** Detects the format and uses the default columns. */
    public static final ReadOptions DEFAULTS = new ReadOptions(null, null, null, null, null, 0);
}
