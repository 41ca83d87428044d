package io.grape.platform;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.zip.CRC32C;

/**
 * Computes the CRC32C (RFC 3720, appendix B.4) of files and headers. Thread-safe. Each call allocates, so a hot path keeps a
 * {@link CRC32C} of its own; see {@link SaltedCrc}.
 */
public final class Checksums {
    private Checksums() {}

    /** Returns the checksum of the remaining bytes, and consumes them. */
    public static int of(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    public static int of(byte[] bytes) {
        return of(ByteBuffer.wrap(bytes));
    }

    public static int of(byte[] bytes, int offset, int length) {
        return of(ByteBuffer.wrap(bytes, offset, length));
    }

    /** Returns the lines of a text file, followed by {@code crc=} and their checksum as an unsigned decimal number. */
    public static String withCrcLine(String lines, Charset charset) {
        return lines + "crc=" + Integer.toUnsignedString(of(lines.getBytes(charset))) + "\n";
    }

    /** Sets the four bytes before the limit, in the buffer's byte order, to the checksum of all bytes that precede them. */
    public static ByteBuffer putTrailer(ByteBuffer bytes) {
        int offset = bytes.limit() - Integer.BYTES;
        return bytes.putInt(offset, of(bytes.slice(0, offset)));
    }

    /** Returns whether the buffer ends with the checksum that {@link #putTrailer} would write. */
    public static boolean hasValidTrailer(ByteBuffer bytes) {
        int offset = bytes.limit() - Integer.BYTES;
        return offset >= 0 && bytes.getInt(offset) == of(bytes.slice(0, offset));
    }
}
