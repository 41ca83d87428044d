package io.grape.codecs;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupSizeEncodingDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.VarDataEncodingDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Validates a received frame before it is passed to a generated SBE decoder.
 *
 * <p>The generated decoders trust encoded lengths, and throw or read past the end of the frame if those are wrong. A
 * frame is accepted only if its fixed block, group elements and variable-length data are all in bounds and its enum
 * values are defined. An accepted frame decodes without an exception. Semantic validation is left to the receiver.
 *
 * <p>Call this once, on the receiving thread, for every frame that originates outside the process, including
 * replicated log entries. It is stateless, neither allocates nor throws, and costs about one comparison per group
 * element.
 *
 * <p>A frame from a newer schema version is accepted if its known part is valid: trailing bytes are ignored and
 * unknown enum values decode to {@code SBE_UNKNOWN}. A frame from the current or an older version may contain
 * neither. Each block must be long enough for all fields of the version in the frame's header. A frame that is to be
 * executed must also pass {@link #hasUnknownFields}.
 */
public final class FrameValidator {
    /** The oldest schema version that can be decoded, which is that of the log entries of release 0.4.0. */
    public static final int MIN_VERSION = 6;

    /** The oldest schema version of a peer, which is that of the previous release. Older reports lack the peer's clock. */
    public static final int MIN_PEER_VERSION = 7;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int BLOCK_LENGTH_OFFSET = MessageHeaderDecoder.blockLengthEncodingOffset();
    private static final int TEMPLATE_ID_OFFSET = MessageHeaderDecoder.templateIdEncodingOffset();
    private static final int SCHEMA_ID_OFFSET = MessageHeaderDecoder.schemaIdEncodingOffset();
    private static final int VERSION_OFFSET = MessageHeaderDecoder.versionEncodingOffset();
    private static final int GROUP_HEADER_LENGTH = GroupSizeEncodingDecoder.ENCODED_LENGTH;
    private static final int GROUP_COUNT_OFFSET = GroupSizeEncodingDecoder.numInGroupEncodingOffset();
    private static final int GROUP_COUNT_NULL = GroupSizeEncodingDecoder.numInGroupNullValue();
    private static final int DATA_HEADER_LENGTH = VarDataEncodingDecoder.varDataEncodingOffset();
    /** Returned instead of a position if a field is out of bounds or an enum value is undefined. */
    private static final long MALFORMED = -1;

    private FrameValidator() {}

    /**
     * Validates one frame.
     *
     * @param buffer buffer containing the frame
     * @param offset offset of the message header
     * @param length frame length in bytes, including the header; all fields must be within it
     * @return {@code OK} if the frame is valid; {@code UNSUPPORTED_VERSION} for an unsupported schema or version, or
     *     an unknown template from a newer sender; otherwise {@code MALFORMED_MESSAGE}
     */
    @HotPath
    public static ErrorCode validate(DirectBuffer buffer, int offset, int length) {
        if (length < HEADER_LENGTH || offset < 0 || length > buffer.capacity() - offset) {
            return ErrorCode.MALFORMED_MESSAGE;
        }
        int schemaId = uint16(buffer, offset + SCHEMA_ID_OFFSET);
        int version = uint16(buffer, offset + VERSION_OFFSET);
        if (schemaId != MessageHeaderDecoder.SCHEMA_ID || version < MIN_VERSION) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        boolean newerVersion = version > MessageHeaderDecoder.SCHEMA_VERSION;
        BlockLayout layout = MessageLayouts.of(uint16(buffer, offset + TEMPLATE_ID_OFFSET));
        if (layout == null) {
            return newerVersion ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.MALFORMED_MESSAGE;
        }
        int blockLength = uint16(buffer, offset + BLOCK_LENGTH_OFFSET);
        long limit = (long) offset + length;
        long end = skipBlock(buffer, layout, (long) offset + HEADER_LENGTH, blockLength, limit, version, false);
        boolean complete = newerVersion ? end != MALFORMED : end == limit;
        return complete ? ErrorCode.OK : ErrorCode.MALFORMED_MESSAGE;
    }

    /**
     * Returns whether a request or log entry comes from a newer schema and contains anything that this schema does not
     * define. A message that the newer schema left unchanged passes, which is what allows a rolling upgrade.
     *
     * @param length length in bytes, at least that of a header; a log entry may repeat one type of command
     */
    @HotPath
    public static boolean hasUnknownFields(DirectBuffer buffer, int offset, int length) {
        if (uint16(buffer, offset + VERSION_OFFSET) <= MessageHeaderDecoder.SCHEMA_VERSION) {
            return false;
        }
        int templateId = uint16(buffer, offset + TEMPLATE_ID_OFFSET);
        BlockLayout layout = MessageLayouts.of(templateId);
        if (layout == null) {
            return true;
        }
        int blockLength = uint16(buffer, offset + BLOCK_LENGTH_OFFSET);
        long limit = (long) offset + length;
        long end = offset;
        do {
            end = skipBlock(
                    buffer, layout, end + HEADER_LENGTH, blockLength, limit, MessageHeaderDecoder.SCHEMA_VERSION, true);
        } while (Operation.of(templateId) == null
                && end != MALFORMED
                && end + HEADER_LENGTH <= limit
                && buffer.getLong((int) end) == buffer.getLong(offset));
        return end != limit;
    }

    /**
     * Returns the end position of a block, including its groups and variable-length data, or {@link #MALFORMED}.
     *
     * @param isExact whether a block that is longer than its known fields is malformed
     */
    @HotPath
    private static long skipBlock(
            DirectBuffer buffer,
            BlockLayout layout,
            long offset,
            int blockLength,
            long limit,
            int version,
            boolean isExact) {
        boolean newerVersion = version > MessageHeaderDecoder.SCHEMA_VERSION;
        if (blockLength < layout.blockLength(version)
                || (isExact && blockLength > layout.blockLength(version))
                || offset + blockLength > limit) {
            return MALFORMED;
        }
        if (!newerVersion && !layout.enumsAreValid(buffer, (int) offset, 1, blockLength)) {
            return MALFORMED;
        }
        long position = offset + blockLength;
        BlockLayout[] groups = layout.groups();
        for (int i = 0; i < groups.length && position >= 0; i++) {
            position = skipGroup(buffer, groups[i], position, limit, version, isExact);
        }
        for (int i = 0; i < layout.dataCount(version) && position >= 0; i++) {
            position = skipVarData(buffer, position, limit);
        }
        return position;
    }

    @HotPath
    private static long skipGroup(
            DirectBuffer buffer, BlockLayout element, long offset, long limit, int version, boolean isExact) {
        if (offset + GROUP_HEADER_LENGTH > limit) {
            return MALFORMED;
        }
        boolean newerVersion = version > MessageHeaderDecoder.SCHEMA_VERSION;
        int blockLength = uint16(buffer, (int) offset);
        int count = uint16(buffer, (int) offset + GROUP_COUNT_OFFSET);
        long position = offset + GROUP_HEADER_LENGTH;
        // Use 64-bit arithmetic: 65,534 x 65,535 bytes overflows an int.
        if (count == GROUP_COUNT_NULL
                || blockLength < element.blockLength(version)
                || (isExact && blockLength > element.blockLength(version))
                || position + (long) count * blockLength > limit) {
            return MALFORMED;
        }
        if (element.isFixedLength()) {
            boolean valid = newerVersion || element.enumsAreValid(buffer, (int) position, count, blockLength);
            return valid ? position + (long) count * blockLength : MALFORMED;
        }
        for (int i = 0; i < count && position >= 0; i++) {
            position = skipBlock(buffer, element, position, blockLength, limit, version, isExact);
        }
        return position;
    }

    @HotPath
    private static long skipVarData(DirectBuffer buffer, long offset, long limit) {
        if (offset + DATA_HEADER_LENGTH > limit) {
            return MALFORMED;
        }
        long length = buffer.getInt((int) offset, ORDER) & 0xFFFF_FFFFL;
        long end = offset + DATA_HEADER_LENGTH + length;
        return end > limit ? MALFORMED : end;
    }

    @HotPath
    private static int uint16(DirectBuffer buffer, int offset) {
        return buffer.getShort(offset, ORDER) & 0xFFFF;
    }
}
