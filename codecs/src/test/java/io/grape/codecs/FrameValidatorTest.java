package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendEntriesEncoder;
import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.codecs.sbe.MigrationCommandEncoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpsertEncoder;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class FrameValidatorTest {
    private static final short NEWER_VERSION = MessageHeaderDecoder.SCHEMA_VERSION + 1;
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4096]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    @Test
    void rejectsUnknownSchemaAsUnsupported() {
        int length = encodeUpsert(0);
        buffer.putShort(MessageHeaderDecoder.schemaIdEncodingOffset(), (short) 8, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void rejectsVersionZeroAsUnsupported() {
        int length = encodeUpsert(0);
        buffer.putShort(MessageHeaderDecoder.versionEncodingOffset(), (short) 0, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void unknownTemplateIsMalformedUnlessVersionIsNewer() {
        int length = encodeUpsert(0);
        buffer.putShort(MessageHeaderDecoder.templateIdEncodingOffset(), (short) 99, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
        buffer.putShort(MessageHeaderDecoder.versionEncodingOffset(), NEWER_VERSION, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void acceptsUnknownEnumValueInGroupOnlyFromNewerVersion() {
        AppendEntriesEncoder append = new AppendEntriesEncoder().wrapAndApplyHeader(buffer, 0, header);
        append.entriesCount(2).next().term(1).entryType(EntryType.COMMAND).length(0);
        int secondTypeOffset = append.limit() + AppendEntriesEncoder.EntriesEncoder.entryTypeEncodingOffset();
        append.limit(append.limit() + AppendEntriesEncoder.EntriesEncoder.sbeBlockLength());
        buffer.putByte(secondTypeOffset, (byte) 77);
        append.putPayloads(new byte[0], 0, 0);
        int length = HEADER_LENGTH + append.encodedLength();
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
        buffer.putShort(MessageHeaderDecoder.versionEncodingOffset(), NEWER_VERSION, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.OK);
        buffer.putShort(
                MessageHeaderDecoder.versionEncodingOffset(),
                (short) MessageHeaderDecoder.SCHEMA_VERSION,
                ByteOrder.LITTLE_ENDIAN);
        buffer.putByte(secondTypeOffset, (byte) EntryType.NO_OP.value());
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.OK);
    }

    @Test
    void rejectsMaximumGroupSizeWithoutOverflow() {
        int length = encodeUpsert(0);
        int groupOffset = HEADER_LENGTH + UpsertEncoder.BLOCK_LENGTH;
        buffer.putShort(groupOffset, (short) 0xFFFF, ByteOrder.LITTLE_ENDIAN);
        buffer.putShort(groupOffset + 2, (short) 0xFFFE, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
    }

    @Test
    void rejectsMaximumDataLengthWithoutOverflow() {
        int length = encodeUpsert(0);
        buffer.putInt(length - 4, 0xFFFF_FFFF, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
    }

    @Test
    void rejectsFramesOfOlderReleases() {
        int length = encodeUpsert(0);
        new MessageHeaderEncoder().wrap(buffer, 0).version(FrameValidator.MIN_VERSION - 1);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void rejectsNullGroupCount() {
        int length = encodeUpsert(0);
        buffer.putShort(HEADER_LENGTH + UpsertEncoder.BLOCK_LENGTH + 2, (short) 0xFFFF, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
    }

    @Test
    void rejectsBlockTooShortForItsVersion() {
        int length = encodeUpsert(0);
        short blockLength = (short) (UpsertEncoder.BLOCK_LENGTH - 1);
        buffer.putShort(MessageHeaderDecoder.blockLengthEncodingOffset(), blockLength, ByteOrder.LITTLE_ENDIAN);
        assertThat(FrameValidator.validate(buffer, 0, length)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
    }

    @Test
    void boundsComeFromFrameLengthNotBufferCapacity() {
        int length = encodeUpsert(100);
        assertThat(FrameValidator.validate(buffer, 100, length)).isSameAs(ErrorCode.OK);
        assertThat(FrameValidator.validate(buffer, 100, length - 1)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
        assertThat(FrameValidator.validate(buffer, 100, length + 1)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
    }

    @Test
    void rejectsRangeOutsideBuffer() {
        encodeUpsert(0);
        assertThat(FrameValidator.validate(buffer, -1, 100)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
        assertThat(FrameValidator.validate(buffer, 0, -1)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
        assertThat(FrameValidator.validate(buffer, 4090, 100)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
        assertThat(FrameValidator.validate(buffer, Integer.MAX_VALUE, 100)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
        assertThat(FrameValidator.validate(buffer, 0, Integer.MAX_VALUE)).isSameAs(ErrorCode.MALFORMED_MESSAGE);
    }

    @Test
    void unknownEnumValueDecodesToSbeUnknown() {
        SearchDecoder search = new SearchDecoder();
        search.wrap(buffer, 0, SearchDecoder.BLOCK_LENGTH, SearchDecoder.SCHEMA_VERSION);
        buffer.putByte(SearchDecoder.consistencyEncodingOffset(), (byte) 99);
        assertThat(search.consistency()).isSameAs(Consistency.SBE_UNKNOWN);
    }

    private int encodeUpsert(int offset) {
        UpsertEncoder upsert = new UpsertEncoder().wrapAndApplyHeader(buffer, offset, header);
        upsert.dimension(1).pointsCount(1).next().payloadLength(0).id().high(0).low(1);
        upsert.putShardKey(new byte[0], 0, 0)
                .vectorName("")
                .putVectors(new byte[4], 0, 4)
                .putPayloads(new byte[0], 0, 0);
        return HEADER_LENGTH + upsert.encodedLength();
    }

    @Test
    void findsWhatANewerSchemaAdded() {
        var bytes = new UnsafeBuffer(new byte[256]);
        var header = new MessageHeaderEncoder();
        var get = new GetEncoder()
                .wrapAndApplyHeader(bytes, 0, header)
                .consistency(io.grape.codecs.sbe.Consistency.LOCAL);
        int groupOffset = get.limit();
        get.pointsCount(1).next();
        get.putShardKey(new byte[0], 0, 0).vectorName("");
        header.version(NEWER_VERSION);
        assertThat(FrameValidator.hasUnknownFields(bytes, 0, get.limit())).isFalse();
        assertThat(FrameValidator.hasUnknownFields(bytes, 0, get.limit() + 4))
                .as("trailing data")
                .isTrue();
        bytes.putShort(groupOffset, (short) (bytes.getShort(groupOffset) + 4));
        assertThat(FrameValidator.hasUnknownFields(bytes, 0, get.limit() + 4))
                .as("field in a group")
                .isTrue();

        int length = new MigrationCommandEncoder()
                .wrapAndApplyHeader(bytes, 0, header)
                .action(MigrationAction.START)
                .limit();
        header.version(NEWER_VERSION);
        bytes.putBytes(length, bytes, 0, length);
        assertThat(FrameValidator.hasUnknownFields(bytes, 0, 2 * length))
                .as("two commands")
                .isFalse();
        bytes.putByte(length + MessageHeaderEncoder.ENCODED_LENGTH, (byte) 99);
        assertThat(FrameValidator.hasUnknownFields(bytes, 0, 2 * length))
                .as("enum value")
                .isTrue();
        header.templateId(60_000);
        assertThat(FrameValidator.hasUnknownFields(bytes, 0, length))
                .as("template")
                .isTrue();
    }
}
