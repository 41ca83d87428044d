package io.grape.platform;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * CRC32C (RFC 3720, appendix B.4) over a salt, a length and a range of bytes.
 *
 * <p>The salt is the generation of the segment, so that what a recycled file held before never passes. Not thread-safe;
 * allocates nothing after construction.
 */
public final class SaltedCrc {
    private static final VarHandle SEED = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final CRC32C crc = new CRC32C();
    private final byte[] seed = new byte[2 * Integer.BYTES];

    /**
     * Returns the checksum of a range.
     *
     * @param bytes  its position and limit are moved
     * @param from   first byte
     * @param to     byte after the last
     * @param salt   generation of the segment
     * @param length length that the range claims for itself
     */
    @HotPath
    public int of(ByteBuffer bytes, int from, int to, int salt, int length) {
        SEED.set(seed, 0, ((long) length << Integer.SIZE) | (salt & 0xFFFF_FFFFL));
        crc.reset();
        crc.update(seed, 0, seed.length);
        bytes.limit(to).position(from);
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
