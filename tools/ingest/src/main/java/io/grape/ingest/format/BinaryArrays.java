package io.grape.ingest.format;

import io.grape.ingest.format.ArrayTable.Cursor;
import io.grape.ingest.format.ArrayTable.NamedArray;
import io.grape.ingest.gvec.VectorFile;
import io.grape.mapping.Suggestions;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Reads formats that consist of a header and the elements of an array.
 *
 * <pre>
 * NumPy, versions 1 to 3 (NumPy Enhancement Proposal 1)
 * offset    size  field         meaning
 *      0       6  magic         0x93 NUMPY
 *      6       2  version       major, minor
 *      8  2 or 4  headerLength  uint16 in version 1, uint32 in later versions
 *              n  header        Python dictionary: descr, fortran_order, shape
 *
 * Big ANN (fbin, u8bin, i8bin), little-endian
 *      0       4  rows          uint32
 *      4       4  dimension     uint32
 * </pre>
 */
final class BinaryArrays {
    private static final int MAX_HEADER_BYTES = 64 << 10;
    private static final int MAX_ROW_BYTES = 16 << 20;
    /** A column-major array cannot be streamed, so it is held in memory. */
    private static final int MAX_FORTRAN_BYTES = 128 << 20;

    private static final Pattern DTYPE = Pattern.compile("'descr'\\s*:\\s*'([^']{1,16})'");
    private static final Pattern FORTRAN = Pattern.compile("'fortran_order'\\s*:\\s*True");
    private static final Pattern SHAPE = Pattern.compile("'shape'\\s*:\\s*\\(([\\d\\s,L]*)\\)");

    private BinaryArrays() {}

    static Table bigAnn(OpenFile file, ElementType type) throws IOException {
        InputStream in = file.stream();
        ByteBuffer header = header(file, in, 8);
        List<Long> shape = List.of(Integer.toUnsignedLong(header.getInt()), Integer.toUnsignedLong(header.getInt()));
        return new ArrayTable(
                List.of(new NamedArray(Table.VECTOR, shape, cursor(file, in, type, shape, file.length() - 8))),
                List.of());
    }

    static Table gvec(OpenFile file) throws IOException {
        VectorFile vectors = file.own(VectorFile.open(file.seekablePath()));
        Cursor components = row -> {
            float[] vector = new float[vectors.dimension()];
            vectors.vector((int) row, vector);
            return vector;
        };
        Cursor labels = row -> {
            String label = vectors.label((int) row);
            return label.isEmpty() ? null : label;
        };
        long rows = vectors.count();
        return new ArrayTable(
                List.of(
                        new NamedArray(Table.VECTOR, List.of(rows, (long) vectors.dimension()), components),
                        new NamedArray("payload", List.of(rows), labels)),
                List.of());
    }

    static Table npy(OpenFile file) throws IOException {
        NamedArray array = array(file, Table.VECTOR, file.stream(), file.length());
        ArrayTable.requireMatrix(file, array);
        return new ArrayTable(List.of(array), List.of());
    }

    static List<NamedArray> npz(OpenFile file) throws IOException {
        ZipFile zip = file.own(new ZipFile(file.seekablePath().toFile()));
        List<NamedArray> arrays = new ArrayList<>();
        for (ZipEntry entry : zip.stream().toList()) {
            if (!entry.getName().endsWith(".npy")) {
                throw file.unsupported("the archive holds '" + entry.getName()
                        + "', which is not a NumPy array; extract or convert it first");
            }
            arrays.add(array(
                    file,
                    entry.getName().replaceFirst("\\.npy$", ""),
                    new BufferedInputStream(zip.getInputStream(entry)),
                    entry.getSize()));
        }
        return arrays;
    }

    private static NamedArray array(OpenFile file, String name, InputStream in, long length) throws IOException {
        ByteBuffer prefix = header(file, in, 8);
        if (!StandardCharsets.ISO_8859_1.decode(prefix).toString().startsWith("\u0093NUMPY")) {
            throw file.corrupt("not an .npy file: wrong magic number");
        }
        int major = prefix.get(6);
        if (major < 1 || major > 3) {
            throw file.unsupported("unsupported .npy version " + major + "; supported versions are 1 to 3");
        }
        int headerBytes =
                major == 1 ? header(file, in, 2).getChar() : header(file, in, 4).getInt();
        String header =
                StandardCharsets.UTF_8.decode(header(file, in, headerBytes)).toString();
        Matcher sizes = SHAPE.matcher(header);
        if (!sizes.find()) {
            throw file.corrupt("the .npy header has no shape");
        }
        List<Long> shape = Pattern.compile("\\d+")
                .matcher(sizes.group(1))
                .results()
                .map(size -> Long.valueOf(size.group()))
                .toList();
        String dtype = DTYPE.matcher(header)
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElse("structured");
        if (!ElementType.isSupported(dtype) || shape.isEmpty() || shape.size() > 3) {
            return new NamedArray(name, shape, _ -> {
                throw file.unsupported("array '" + name + "' with dtype '" + dtype + "' and shape " + shape
                        + " is not supported; save it with astype(str) or astype('float32') and 1 to 3 dimensions, or add "
                        + Suggestions.option("--drop-column", name));
            });
        }
        ElementType type = ElementType.parse(dtype);
        InputStream rows =
                FORTRAN.matcher(header).find() && shape.size() > 1 ? transpose(file, in, type.bytes(), shape) : in;
        return new NamedArray(
                name, shape, cursor(file, rows, type, shape, length - headerBytes - (major == 1 ? 10 : 12)));
    }

    private static InputStream transpose(OpenFile file, InputStream in, int elementBytes, List<Long> shape)
            throws IOException {
        long length = shape.stream().reduce((long) elementBytes, Math::multiplyExact);
        if (shape.size() > 2 || length > MAX_FORTRAN_BYTES) {
            throw file.unsupported("Fortran order is supported only for matrices of up to " + MAX_FORTRAN_BYTES
                    + " bytes; convert the array with numpy.ascontiguousarray");
        }
        byte[] bytes = new byte[(int) length];
        int rowBytes = shape.getLast().intValue() * elementBytes;
        DataInputStream data = new DataInputStream(in);
        for (int column = 0; column < rowBytes; column += elementBytes) {
            for (int offset = column; offset < bytes.length; offset += rowBytes) {
                data.readFully(bytes, offset, elementBytes);
            }
        }
        return new ByteArrayInputStream(bytes);
    }

    /** Checks the shape against {@code dataBytes}, which is negative if unknown. */
    private static Cursor cursor(OpenFile file, InputStream in, ElementType type, List<Long> shape, long dataBytes) {
        long rowBytes = shape.stream().skip(1).reduce((long) type.bytes(), Math::multiplyExact);
        String declared = "header declares " + shape.getFirst() + " rows of " + rowBytes + " bytes";
        if (dataBytes > shape.getFirst() * rowBytes) {
            throw file.unsupported(
                    declared + ", but " + dataBytes + " bytes follow it; save one array per file, and check --format");
        }
        if (dataBytes >= 0 && dataBytes < shape.getFirst() * rowBytes) {
            throw file.corrupt(declared + ", but " + dataBytes + " bytes follow it");
        }
        if (rowBytes < 1 || rowBytes > MAX_ROW_BYTES) {
            throw file.unsupported(declared + "; a row must have 1 to " + MAX_ROW_BYTES + " bytes");
        }
        return new BinaryCursor(file, in, type, shape, (int) rowBytes);
    }

    static ByteBuffer header(OpenFile file, InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(Math.clamp(length, 0, MAX_HEADER_BYTES));
        if (bytes.length != length) {
            throw file.corrupt(
                    "file is too short for its header, or the header exceeds " + MAX_HEADER_BYTES + " bytes");
        }
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
