package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.ErrorReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import java.nio.ByteOrder;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class ErrorDetailsTest {
    /** The length of the fixed block of {@code ErrorReply} in release 0.4.0. */
    private static final int BLOCK_LENGTH_V6 = 46;

    private static final int BLOCK = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final ErrorDetails FULL = ErrorDetails.of(ErrorReason.NAME_IS_ALIAS, "wörter")
            .withValues(0, -1)
            .withHint("choose another name")
            .withRetryAfterMs(1500);

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    @Test
    void detailsSurviveTheWire() {
        assertThat(decode(encode(FULL))).isEqualTo(FULL);
        assertThat(decode(encode(ErrorDetails.NONE))).isEqualTo(ErrorDetails.NONE);
    }

    @Test
    void replyOfVersion6HasOnlyADelay() {
        encode(FULL);
        header.version(6).blockLength(BLOCK_LENGTH_V6);
        int length = BLOCK + BLOCK_LENGTH_V6;
        length += buffer.putStringUtf8(length, "text", ByteOrder.LITTLE_ENDIAN);

        assertThat(decode(length)).isEqualTo(ErrorDetails.NONE.withRetryAfterMs(1500));
    }

    @Test
    void decoderOfVersion6FindsTheTextAfterTheBlock() {
        encode(FULL);

        assertThat(ErrorReplyEncoder.reasonEncodingOffset()).isEqualTo(BLOCK_LENGTH_V6);
        assertThat(buffer.getStringUtf8(BLOCK + ErrorReplyEncoder.BLOCK_LENGTH, ByteOrder.LITTLE_ENDIAN))
                .isEqualTo("text");
    }

    @Test
    void reasonOfANewerReleaseIsUnspecified() {
        int length = encode(FULL);
        header.version(MessageHeaderEncoder.SCHEMA_VERSION + 1);
        buffer.putShort(BLOCK + ErrorReplyEncoder.reasonEncodingOffset(), (short) 9999, ByteOrder.LITTLE_ENDIAN);

        assertThat(decode(length).reason()).isEqualTo(ErrorReason.UNSPECIFIED);
    }

    @Test
    void longSubjectIsTruncated() {
        assertThat(ErrorDetails.about("x".repeat(100_000)).subject()).hasSize(1024);
    }

    @Test
    void rewordedExceptionKeepsItsDetails() {
        GrapeException reworded = new GrapeException(ErrorCode.COLLECTION_EXISTS, FULL, "old").withMessage("new");

        assertThat(reworded).hasMessage("new");
        assertThat(reworded.code()).isEqualTo(ErrorCode.COLLECTION_EXISTS);
        assertThat(reworded.details()).isEqualTo(FULL);
    }

    private int encode(ErrorDetails details) {
        ErrorReplyEncoder reply = new ErrorReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .code(ErrorCode.COLLECTION_EXISTS)
                .retryAfterMs(details.retryAfterMs())
                .text("text");
        details.encode(reply);
        return reply.limit();
    }

    private ErrorDetails decode(int length) {
        assertThat(FrameValidator.validate(buffer, 0, length)).isEqualTo(ErrorCode.OK);
        var reply = new ErrorReplyDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        assertThat(reply.text()).isEqualTo("text");
        return ErrorDetails.decode(reply);
    }
}
