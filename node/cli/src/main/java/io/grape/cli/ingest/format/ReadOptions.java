package io.grape.cli.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Predicate;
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

    /**
     * Rejects options that have no effect on a file. May read the file up to the first row that uses an option.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if there is such an option
     */
    public void requireApplicable(Path file, InputFormat fileFormat) throws IOException {
        String files = fileFormat.name().toLowerCase(Locale.ROOT) + " files";
        if (dataset != null && fileFormat != InputFormat.HDF5) {
            throw noEffect(file, "--dataset", files + " have no datasets");
        }
        boolean hasColumns = switch (fileFormat) {
            case CSV, TSV, JSONL, PARQUET -> true;
            case FVECS, BVECS, IVECS, NPY, GVEC, HDF5 -> false;
        };
        if (!hasColumns && (idColumn != null || vectorColumn != null || payloadColumn != null)) {
            String option =
                    idColumn != null ? "--id-column" : vectorColumn != null ? "--vector-column" : "--payload-column";
            throw noEffect(file, option, files + " have no columns");
        }
        if (firstId != 0 && allValidRowsMatch(file, fileFormat, row -> !row.isIdGenerated())) {
            throw noEffect(file, "--first-id", "the rows have their own ids");
        }
        if (payloadColumn != null && allValidRowsMatch(file, fileFormat, row -> row.payload() == null)) {
            throw noEffect(file, "--payload-column", "no row has a value in column '" + payloadColumn + "'");
        }
    }

    /** Returns false if no row is valid, so that the parse error is reported instead. */
    private boolean allValidRowsMatch(Path file, InputFormat fileFormat, Predicate<InputRow> condition)
            throws IOException {
        boolean hasValidRow = false;
        try (RowSource rows = fileFormat.open(file, this)) {
            InputRow row = new InputRow();
            while (rows.next(row)) {
                if (row.isValid() && !condition.test(row)) {
                    return false;
                }
                hasValidRow |= row.isValid();
            }
        }
        return hasValidRow;
    }

    private static GrapeException noEffect(Path file, String option, String reason) {
        return new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                file + ": " + option + " has no effect because " + reason + "; correct or remove the option");
    }
}
