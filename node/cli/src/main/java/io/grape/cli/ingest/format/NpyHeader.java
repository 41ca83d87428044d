package io.grape.cli.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Header of a NumPy {@code .npy} file, format versions 1 to 3 (NumPy Enhancement Proposal 1).
 *
 * <pre>
 * offset    size  field          meaning
 *      0       6  magic          0x93 NUMPY
 *      6       2  version        major, minor
 *      8  2 or 4  headerLength   uint16 in version 1, uint32 in later versions
 *              n  header         Python dictionary: descr, fortran_order, shape
 * </pre>
 *
 * @param type element type
 * @param rows number of rows
 * @param dimension elements per row, 1 to 65,536
 * @param dataOffset file offset of the first row
 */
record NpyHeader(Type type, long rows, int dimension, long dataOffset) {
    /** Combined length of the magic and version fields in bytes. */
    private static final int PREFIX_LENGTH = 8;

    private static final int MAX_HEADER_LENGTH = 64 * 1024;
    private static final Pattern DESCR = Pattern.compile("'descr'\\s*:\\s*'([^']{1,16})'");
    private static final Pattern ORDER = Pattern.compile("'fortran_order'\\s*:\\s*(True|False)");
    private static final Pattern SHAPE =
            Pattern.compile("'shape'\\s*:\\s*\\(\\s*(\\d{1,18})\\s*,\\s*(\\d{1,9})\\s*,?\\s*\\)");

    /** Supported element types. */
    enum Type {
        /** IEEE 754 binary16. */
        FLOAT16("<f2", 2),
        /** IEEE 754 binary32. */
        FLOAT32("<f4", 4),
        /** IEEE 754 binary64, rounded to a float32. */
        FLOAT64("<f8", 8),
        /** Signed bytes. */
        INT8("|i1", 1),
        /** Unsigned bytes. */
        UINT8("|u1", 1);

        private final String descr;
        private final int bytes;

        Type(String descr, int bytes) {
            this.descr = descr;
            this.bytes = bytes;
        }

        int bytes() {
            return bytes;
        }

        float read(ByteBuffer buffer) {
            return switch (this) {
                case FLOAT16 -> Float.float16ToFloat(buffer.getShort());
                case FLOAT32 -> buffer.getFloat();
                case FLOAT64 -> (float) buffer.getDouble();
                case INT8 -> buffer.get();
                case UINT8 -> buffer.get() & 0xFF;
            };
        }
    }

    static NpyHeader read(Path path, FileWindow file) throws IOException {
        if (file.fileLength() < PREFIX_LENGTH + Integer.BYTES) {
            throw corrupt(path, "file is too short to contain an .npy header");
        }
        ByteBuffer prefix = file.read(0, PREFIX_LENGTH + Integer.BYTES);
        byte[] magic = new byte[6];
        prefix.get(magic);
        if (magic[0] != (byte) 0x93 || !"NUMPY".equals(new String(magic, 1, 5, StandardCharsets.US_ASCII))) {
            throw corrupt(path, "not an .npy file: wrong magic number");
        }
        int major = prefix.get();
        prefix.get();
        if (major < 1 || major > 3) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + ": unsupported .npy version " + major + "; supported versions are 1 to 3");
        }
        long headerLength = major == 1 ? prefix.getShort() & 0xFFFF : prefix.getInt() & 0xFFFF_FFFFL;
        int headerOffset = PREFIX_LENGTH + (major == 1 ? Short.BYTES : Integer.BYTES);
        if (headerLength > MAX_HEADER_LENGTH || headerOffset + headerLength > file.fileLength()) {
            throw corrupt(
                    path,
                    "header length " + headerLength + " exceeds the file size or the limit of " + MAX_HEADER_LENGTH
                            + " bytes");
        }
        byte[] header = new byte[(int) headerLength];
        file.read(headerOffset, header.length).get(header);
        return parse(path, new String(header, StandardCharsets.UTF_8), headerOffset + headerLength, file.fileLength());
    }

    private static NpyHeader parse(Path path, String header, long dataOffset, long fileLength) {
        String descr = find(path, DESCR, "descr", header).group(1);
        Type type = null;
        for (Type candidate : Type.values()) {
            if (candidate.descr.equals(descr)) {
                type = candidate;
            }
        }
        if (type == null) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + ": unsupported dtype '" + descr + "'; supported types are <f2, <f4, <f8, |i1 and |u1");
        }
        if (find(path, ORDER, "fortran_order", header).group(1).equals("True")) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + ": Fortran order is not supported; convert the array with numpy.ascontiguousarray");
        }
        Matcher shape = find(path, SHAPE, "2-D shape", header);
        long rows = Long.parseLong(shape.group(1));
        int dimension = Integer.parseInt(shape.group(2));
        if (dimension < 1 || dimension > InputRow.MAX_DIMENSION) {
            throw corrupt(path, "invalid vector dimension " + dimension + "; expected 1 to " + InputRow.MAX_DIMENSION);
        }
        long rowLength = (long) dimension * type.bytes;
        if ((fileLength - dataOffset) % rowLength != 0 || (fileLength - dataOffset) / rowLength != rows) {
            throw corrupt(
                    path,
                    "header declares " + rows + " rows of " + rowLength + " bytes at offset " + dataOffset
                            + ", but the file size is " + fileLength + " bytes");
        }
        return new NpyHeader(type, rows, dimension, dataOffset);
    }

    private static Matcher find(Path path, Pattern pattern, String field, String header) {
        Matcher matcher = pattern.matcher(header);
        if (!matcher.find()) {
            throw corrupt(path, "header has no " + field + "; expected an array with two dimensions");
        }
        return matcher;
    }

    private static GrapeException corrupt(Path path, String text) {
        return new GrapeException(ErrorCode.DATA_CORRUPT, path + ": " + text);
    }
}
