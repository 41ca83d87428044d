package io.grape.cli.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** File formats supported for import. */
public enum InputFormat {
    /** TEXMEX rows of float32. */
    FVECS,
    /** TEXMEX rows of unsigned bytes. */
    BVECS,
    /** TEXMEX rows of int32. */
    IVECS,
    /** A NumPy array. */
    NPY,
    /** Comma-separated values. */
    CSV,
    /** Tab-separated values. */
    TSV,
    /** JSON Lines: one JSON value per line. */
    JSONL,
    /** Grape's labelled vectors. */
    GVEC,
    /** An HDF5 dataset. */
    HDF5,
    /** Apache Parquet. */
    PARQUET;

    private static final int DETECTION_BYTES = 512;
    /** Maximum number of rows examined to detect the vector dimension. */
    private static final int DIMENSION_SAMPLE_ROWS = 1000;

    /**
     * Detects a file's format from its magic number, then its extension, then its content.
     *
     * @throws GrapeException with {@code DATA_FORMAT_UNSUPPORTED} if the format is not recognized
     */
    public static InputFormat detect(Path path) throws IOException {
        byte[] prefix;
        try (InputStream in = Files.newInputStream(path)) {
            prefix = in.readNBytes(DETECTION_BYTES);
        }
        InputFormat format = byMagic(prefix);
        if (format == null) {
            format = byExtension(path);
        }
        if (format == null) {
            format = byContent(prefix);
        }
        if (format == null) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + ": cannot detect the file format; specify it with --format");
        }
        return format;
    }

    private static @Nullable InputFormat byMagic(byte[] prefix) {
        String text = new String(prefix, 0, Math.min(8, prefix.length), StandardCharsets.ISO_8859_1);
        if (text.startsWith("\u0093NUMPY")) {
            return NPY;
        }
        if (text.startsWith("GRAPEVEC")) {
            return GVEC;
        }
        if (text.startsWith("\u0089HDF\r\n")) {
            return HDF5;
        }
        if (text.startsWith("PAR1")) {
            return PARQUET;
        }
        return null;
    }

    private static @Nullable InputFormat byExtension(Path path) {
        String name = String.valueOf(path.getFileName()).toLowerCase(Locale.ROOT);
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "fvecs" -> FVECS;
            case "bvecs" -> BVECS;
            case "ivecs" -> IVECS;
            case "npy" -> NPY;
            case "csv" -> CSV;
            case "tsv", "tab" -> TSV;
            case "jsonl", "ndjson" -> JSONL;
            case "gvec" -> GVEC;
            case "hdf5", "h5" -> HDF5;
            case "parquet" -> PARQUET;
            default -> null;
        };
    }

    private static @Nullable InputFormat byContent(byte[] prefix) {
        String text = new String(prefix, StandardCharsets.ISO_8859_1).strip();
        return text.startsWith("{") || text.startsWith("[") ? JSONL : null;
    }

    /**
     * Opens a file in this format.
     *
     * @throws IOException if the file cannot be read
     * @throws GrapeException with {@code DATA_CORRUPT} or {@code DATA_FORMAT_UNSUPPORTED} if the file is invalid
     */
    @SuppressWarnings("MustBeClosedChecker")
    public RowSource open(Path path, ReadOptions options) throws IOException {
        return switch (this) {
            case FVECS, BVECS, IVECS -> new VecsSource(path, this, options);
            case NPY -> new NpySource(path, options);
            case CSV -> new CsvSource(path, ',', options);
            case TSV -> new CsvSource(path, '\t', options);
            case JSONL -> new JsonLinesSource(path, options);
            case GVEC -> new GvecSource(path, options);
            case HDF5 -> new Hdf5Source(path, options);
            case PARQUET -> new ParquetSource(path, options);
        };
    }

    /**
     * Returns the dimension of the first valid vector in a file.
     *
     * @throws GrapeException with {@code DATA_CORRUPT} if none of the sampled rows has a valid vector
     */
    public int dimension(Path path, ReadOptions options) throws IOException {
        String firstError = "";
        try (RowSource rows = open(path, options)) {
            InputRow row = new InputRow();
            for (int i = 0; i < DIMENSION_SAMPLE_ROWS && rows.next(row); i++) {
                if (row.isValid() && row.dimension() > 0 && row.dimension() <= InputRow.MAX_DIMENSION) {
                    return row.dimension();
                }
                if (firstError.isEmpty() && !row.isValid()) {
                    firstError = "; row " + row.number() + ": " + row.reason();
                }
            }
        }
        throw new GrapeException(
                ErrorCode.DATA_CORRUPT,
                path + ": no valid vector in the first " + DIMENSION_SAMPLE_ROWS + " rows" + firstError);
    }
}
