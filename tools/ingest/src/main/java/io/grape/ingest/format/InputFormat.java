package io.grape.ingest.format;

import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** File formats supported for import. */
public enum InputFormat {
    /** TEXMEX rows of float32. */
    FVECS,
    /** TEXMEX rows of unsigned bytes. */
    BVECS,
    /** TEXMEX rows of int32. */
    IVECS,
    /** A Big ANN matrix of float32. */
    FBIN,
    /** A Big ANN matrix of unsigned bytes. */
    U8BIN,
    /** A Big ANN matrix of signed bytes. */
    I8BIN,
    /** A NumPy array. */
    NPY,
    /** An archive of NumPy arrays. */
    NPZ,
    /** Comma-separated values. */
    CSV,
    /** Tab-separated values. */
    TSV,
    /** A JSON document, or JSON Lines. */
    JSON,
    /** JSON Lines: one JSON value per line. */
    JSONL,
    /** The text formats of GloVe, word2vec and fastText. */
    GLOVE,
    /** The binary format of word2vec. */
    WORD2VEC,
    /** Grape's labelled vectors. */
    GVEC,
    /** HDF5 datasets. */
    HDF5,
    /** A flat index of FAISS. */
    FAISS,
    /** Apache Parquet. */
    PARQUET;

    private static final int DETECTION_BYTES = 512;
    private static final Map<String, InputFormat> MAGIC =
            Map.of("\u0093NUMPY", NPY, "GRAPEVEC", GVEC, "\u0089HDF\r\n", HDF5, "PAR1", PARQUET, "PK\3\4", NPZ);

    /**
     * Detects a file's format from its magic number, then its extension, then its content.
     *
     * @throws GrapeException with {@code DATA_FORMAT_UNSUPPORTED} if the format is not recognized
     */
    static InputFormat detect(Path path) throws IOException {
        try (OpenFile file = new OpenFile(path)) {
            String prefix;
            try {
                prefix = new String(file.text().readNBytes(DETECTION_BYTES), StandardCharsets.ISO_8859_1);
            } catch (IOException failure) {
                throw file.translate("a stream", failure);
            }
            if (prefix.startsWith("version https://git-lfs")) {
                throw file.unsupported("this is a Git LFS pointer; fetch the data with git lfs pull");
            }
            for (Map.Entry<String, InputFormat> magic : MAGIC.entrySet()) {
                if (prefix.startsWith(magic.getKey())) {
                    return magic.getValue();
                }
            }
            if (FaissIndex.matches(prefix)) {
                return FAISS;
            }
            InputFormat format = byExtension(path);
            format = format == null || format == GLOVE ? byContent(prefix) : format;
            if (format == null) {
                throw file.unsupported("cannot detect the file format; convert the file, or specify --format as one of "
                        + Arrays.toString(values()).toLowerCase(Locale.ROOT));
            }
            return format;
        }
    }

    /** Returns the format that a file's name implies, ignoring a compression suffix, or null. */
    static @Nullable InputFormat byExtension(Path path) {
        String name =
                String.valueOf(path.getFileName()).toUpperCase(Locale.ROOT).replaceFirst("\\.(GZ|GZIP|ZST|ZSTD)$", "");
        String extension = name.substring(name.lastIndexOf('.') + 1);
        return switch (extension) {
            case "TAB" -> TSV;
            case "NDJSON" -> JSONL;
            case "H5" -> HDF5;
            case "PQ" -> PARQUET;
            case "TXT", "VEC" -> GLOVE;
            default ->
                Arrays.stream(values())
                        .filter(format -> format.name().equals(extension))
                        .findFirst()
                        .orElse(null);
        };
    }

    private static @Nullable InputFormat byContent(String prefix) {
        if (Word2VecTable.matches(prefix)) {
            return WORD2VEC;
        }
        if (prefix.chars().anyMatch(c -> c < '\t')) {
            return null;
        }
        String line = prefix.strip().lines().findFirst().orElse("");
        if (line.matches("(?s)[^ \t]+[ \t][-+.\\deE ]+")) {
            return GLOVE;
        }
        if (line.startsWith("{") || line.startsWith("[")) {
            return JSON;
        }
        return prefix.contains("\t") ? TSV : prefix.contains(",") || prefix.contains(";") ? CSV : null;
    }

    /** Returns whether every cell is a text. */
    boolean isUntyped() {
        return this == CSV || this == TSV;
    }

    /** Returns whether rows can have a word as their id. */
    boolean hasWords() {
        return this == GLOVE || this == WORD2VEC;
    }

    Table open(OpenFile file, ReadOptions options) throws IOException {
        return switch (this) {
            case FVECS -> new VecsTable(file, ElementType.FLOAT32);
            case BVECS -> new VecsTable(file, ElementType.UINT8);
            case IVECS -> new VecsTable(file, ElementType.INT32);
            case FBIN -> BinaryArrays.bigAnn(file, ElementType.FLOAT32);
            case U8BIN -> BinaryArrays.bigAnn(file, ElementType.UINT8);
            case I8BIN -> BinaryArrays.bigAnn(file, ElementType.INT8);
            case NPY -> BinaryArrays.npy(file);
            case NPZ -> ArrayTable.select(file, BinaryArrays.npz(file), options);
            case HDF5 -> ArrayTable.select(file, Hdf5Cursor.arrays(file), options);
            case CSV -> new CsvTable(file, ',', options);
            case TSV -> new CsvTable(file, '\t', options);
            case JSON -> JsonDocuments.open(file, options);
            case JSONL -> new JsonLinesTable(file);
            case GLOVE -> new WordTable(file);
            case WORD2VEC -> new Word2VecTable(file);
            case GVEC -> BinaryArrays.gvec(file);
            case FAISS -> FaissIndex.open(file);
            case PARQUET -> new ParquetTable(file, options);
        };
    }
}
