package io.grape.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.ingest.format.ArrayTable.NamedArray;
import io.grape.model.Checks;
import io.grape.model.Vector;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * Reads the flat indexes that FAISS's {@code write_index} saves. Rows have the ids that a search of the index returns.
 *
 * <pre>
 * Header, little-endian
 * offset  size  field      meaning
 *      0     4  type       IxF2, IxFI or IxFl for a flat index; IxMp or IxM2 for an id map
 *      4     4  dimension
 *      8     8  rows
 *     16    17             unused here
 *     33     4  metric     0 inner product, 1 Euclidean, 2 Manhattan; from 2 on, 4 bytes of an argument follow
 * </pre>
 *
 * A flat index continues with a list of float32, and an id map with an index and a list of int64. A list starts with its length in 8 bytes.
 */
final class FaissIndex {
    private static final int HEADER_BYTES = 37;
    private static final Set<String> FLAT = Set.of("IxF2", "IxFI", "IxFl");
    private static final Set<String> ID_MAPS = Set.of("IxMp", "IxM2");
    private static final List<Metric> METRICS = List.of(Metric.DOT, Metric.EUCLIDEAN, Metric.MANHATTAN);

    private record Header(String type, int dimension, long rows, Metric metric) {}

    private FaissIndex() {}

    /** Recognizes every type of index by the constants in its header, so that the unsupported ones get their own error. */
    static boolean matches(String prefix) {
        return prefix.startsWith("I") && prefix.startsWith("\0\0\020\0\0\0\0\0".repeat(2), 16);
    }

    static Table open(OpenFile file) throws IOException {
        InputStream ids = file.stream();
        InputStream vectors = file.stream();
        Header outer = header(file, vectors);
        boolean hasIds = ID_MAPS.contains(outer.type());
        Header flat = hasIds ? header(file, vectors) : outer;
        if (!FLAT.contains(flat.type()) || flat.rows() != outer.rows()) {
            throw unsupportedType(file, flat.type());
        }
        long components = Math.multiplyExact(flat.rows(), flat.dimension());
        requireLength(file, vectors, components);
        List<Long> shape = List.of(flat.rows(), (long) flat.dimension());
        ArrayTable.Cursor idCursor = row -> row;
        if (hasIds) {
            header(file, ids);
            header(file, ids);
            ids.skipNBytes(Long.BYTES + components * Float.BYTES);
            requireLength(file, ids, flat.rows());
            idCursor = new BinaryCursor(file, ids, ElementType.parse("<i8"), List.of(flat.rows()), Long.BYTES);
        }
        var rows = new BinaryCursor(file, vectors, ElementType.FLOAT32, shape, flat.dimension() * Float.BYTES);
        return new ArrayTable(
                List.of(
                        new NamedArray("id", List.of(flat.rows()), idCursor),
                        new NamedArray(Table.VECTOR, shape, rows)),
                List.of());
    }

    static Metric metric(OpenFile file) throws IOException {
        return header(file, file.stream()).metric();
    }

    private static Header header(OpenFile file, InputStream in) throws IOException {
        ByteBuffer bytes = BinaryArrays.header(file, in, HEADER_BYTES);
        String type = StandardCharsets.ISO_8859_1.decode(bytes.slice(0, 4)).toString();
        if (!FLAT.contains(type) && !ID_MAPS.contains(type)) {
            throw unsupportedType(file, type);
        }
        int dimension = bytes.getInt(4);
        long rows = bytes.getLong(8);
        int metric = bytes.getInt(33);
        if (dimension < 1 || dimension > Vector.MAX_DIMENSION || rows < 0) {
            throw file.corrupt("header declares " + rows + " rows of dimension " + dimension
                    + "; expected a dimension of 1 to " + Vector.MAX_DIMENSION);
        }
        if (metric < 0 || metric >= METRICS.size()) {
            throw file.unsupported(
                    "FAISS metric " + metric + " is not supported; use an index with L2, inner product or L1");
        }
        in.skipNBytes(metric > 1 ? Float.BYTES : 0);
        return new Header(type, dimension, rows, METRICS.get(metric));
    }

    private static GrapeException unsupportedType(OpenFile file, String type) {
        return file.unsupported(
                "the FAISS index type " + Checks.quote(type) + " is not supported, only IndexFlat, also within"
                        + " IndexIDMap; add the original vectors, or those of reconstruct_n, to a flat index or save them as .npy");
    }

    private static void requireLength(OpenFile file, InputStream in, long expected) throws IOException {
        long length = BinaryArrays.header(file, in, Long.BYTES).getLong();
        if (length != expected) {
            throw file.corrupt("the FAISS header implies a list of " + expected + " elements, but it has " + length);
        }
    }
}
