package io.grape.platform;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * CRC32C (RFC 3720, appendix B.4) over a salt, a length and a range of bytes.
 *
 * <p>The salt changes each time a segment file is reused, so stale records in a recycled file fail their checksums.
 * Not thread-safe; does not allocate after construction.
 */
public final class SaltedCrc {
    private static final VarHandle SEED = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final CRC32C crc = new CRC32C();
    private final byte[] seed = new byte[2 * Integer.BYTES];

    /**
     * Returns the checksum of a range.
     *
     * @param bytes source buffer; its position and limit are modified
     * @param from start offset, inclusive
     * @param to end offset, exclusive
     * @param salt the segment's salt
     * @param length declared length of the record or frame
     */
    @HotPath
    public int compute(ByteBuffer bytes, int from, int to, int salt, int length) {
        SEED.set(seed, 0, ((long) length << Integer.SIZE) | (salt & 0xFFFF_FFFFL));
        crc.reset();
        crc.update(seed, 0, seed.length);
        bytes.limit(to).position(from);
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
