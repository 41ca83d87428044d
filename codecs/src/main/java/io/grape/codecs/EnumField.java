package io.grape.codecs;

import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * The position of an enum field in a block, and the set of its valid encoded values.
 *
 * <p>Value {@code v} is stored as bit {@code v & 63} of word {@code v >>> 6}. Immutable.
 */
final class EnumField {
    private final int offset;
    private final int length;
    private final long[] validValues;

    /**
     * @param offset byte offset of the field in its block
     * @param length length of the unsigned field, 1 or 2 bytes
     * @param validValues bit set of valid values; neither copied nor modified
     */
    EnumField(int offset, int length, long[] validValues) {
        if (length != 1 && length != 2) {
            throw new IllegalArgumentException("enum length must be 1 or 2 bytes, but was " + length);
        }
        this.offset = offset;
        this.length = length;
        this.validValues = validValues;
    }

    /** Returns the offset in the block of the first byte after this field. */
    @HotPath
    int end() {
        return offset + length;
    }

    /** Returns whether this field is valid in the block at {@code blockOffset}, which must be within the buffer. */
    @HotPath
    boolean isValid(DirectBuffer buffer, int blockOffset) {
        int value = length == 1
                ? buffer.getByte(blockOffset + offset) & 0xFF
                : buffer.getShort(blockOffset + offset, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
        int word = value >>> 6;
        return word < validValues.length && (validValues[word] & 1L << value) != 0;
    }
}
