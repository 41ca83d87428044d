package io.grape.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.schema.Frames;
import io.grape.codecs.schema.Frames.Frame;
import io.grape.codecs.schema.Schema;
import io.grape.codecs.schema.Schema.Message;
import java.nio.ByteOrder;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class FrameValidatorProperty {
    private static final String SEED = "seed {currentRepetition}";
    private static final Schema SCHEMA = Schema.load();
    private static final Frames FRAMES = new Frames(SCHEMA);
    private static final int BLOCK_LENGTH_OFFSET = MessageHeaderDecoder.blockLengthEncodingOffset();
    private static final int VERSION_OFFSET = MessageHeaderDecoder.versionEncodingOffset();

    @RepeatedTest(value = 200, name = SEED)
    void encodedFramesAreAcceptedAndRoundTrip(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        for (Message message : SCHEMA.messages()) {
            Frame frame = FRAMES.write(message, random);
            assertThat(validate(frame.buffer())).as(message.name()).isSameAs(ErrorCode.OK);
            assertThat(FRAMES.read(message, frame.buffer(), 0)).isEqualTo(frame.values());
        }
    }

    @RepeatedTest(value = 20, name = SEED)
    void rejectsEveryTruncationOfEveryMessage(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        for (Message message : SCHEMA.messages()) {
            Frame frame = FRAMES.write(message, random);
            for (int length = 0; length < frame.length(); length++) {
                // The buffer holds the whole frame; only the length argument is truncated.
                assertThat(FrameValidator.validate(frame.buffer(), 0, length))
                        .as("%s truncated to %d of %d bytes", message.name(), length, frame.length())
                        .isSameAs(ErrorCode.MALFORMED_MESSAGE);
            }
        }
    }

    @RepeatedTest(value = 100, name = SEED)
    void acceptsTrailingBytesOnlyFromNewerVersion(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        for (Message message : SCHEMA.messages()) {
            Frame frame = FRAMES.write(message, random);
            byte[] longer = new byte[frame.length() + 1 + random.nextInt(20)];
            frame.buffer().getBytes(0, longer, 0, frame.length());
            UnsafeBuffer buffer = new UnsafeBuffer(longer);
            assertThat(validate(buffer)).as(message.name()).isSameAs(ErrorCode.MALFORMED_MESSAGE);
            buffer.putShort(VERSION_OFFSET, (short) (SCHEMA.version() + 1), ByteOrder.LITTLE_ENDIAN);
            assertThat(validate(buffer)).as(message.name()).isSameAs(ErrorCode.OK);
        }
    }

    @RepeatedTest(value = 100, name = SEED)
    void decodesKnownFieldsOfBlockExtendedByNewerVersion(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        for (Message message : SCHEMA.messages()) {
            Frame frame = FRAMES.write(message, random);
            int end = MessageHeaderDecoder.ENCODED_LENGTH + SCHEMA.blockLength(message);
            int extraBytes = 1 + random.nextInt(30);
            UnsafeBuffer extended = new UnsafeBuffer(new byte[frame.length() + extraBytes]);
            extended.putBytes(0, frame.buffer(), 0, end);
            extended.putBytes(end + extraBytes, frame.buffer(), end, frame.length() - end);
            short blockLength = (short) (SCHEMA.blockLength(message) + extraBytes);
            extended.putShort(BLOCK_LENGTH_OFFSET, blockLength, ByteOrder.LITTLE_ENDIAN);
            extended.putShort(VERSION_OFFSET, (short) (SCHEMA.version() + 1), ByteOrder.LITTLE_ENDIAN);
            assertThat(validate(extended)).as(message.name()).isSameAs(ErrorCode.OK);
            assertThat(FRAMES.read(message, extended, 0)).isEqualTo(frame.values());
        }
    }

    @RepeatedTest(value = 400, name = SEED)
    void corruptFramesAreRejectedOrDecodeWithoutException(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        for (Message message : SCHEMA.messages()) {
            Frame frame = FRAMES.write(message, random);
            int corruptions = 1 + random.nextInt(4);
            for (int i = 0; i < corruptions; i++) {
                // Keep the template id (bytes 2 and 3) intact so that the message type does not change.
                int offset = random.nextInt(frame.length());
                if (offset != 2 && offset != 3) {
                    frame.buffer().putByte(offset, (byte) boundaryBiasedByte(random));
                }
            }
            if (validate(frame.buffer()) == ErrorCode.OK) {
                assertThat(FRAMES.read(message, frame.buffer(), 0)).isNotEmpty();
            }
        }
    }

    @RepeatedTest(value = 1000, name = SEED)
    void randomBodyIsRejectedOrDecodesWithoutException(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        Message message = SCHEMA.messages().get(random.nextInt(SCHEMA.messages().size()));
        Frame frame = FRAMES.write(message, random);
        byte[] bytes = new byte[MessageHeaderDecoder.ENCODED_LENGTH + random.nextInt(300)];
        random.nextBytes(bytes);
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        buffer.putBytes(0, frame.buffer(), 0, MessageHeaderDecoder.ENCODED_LENGTH);
        if (validate(buffer) == ErrorCode.OK) {
            assertThat(FRAMES.read(message, buffer, 0)).isNotEmpty();
        }
    }

    @RepeatedTest(value = 2000, name = SEED)
    void randomBytesNeverThrow(RepetitionInfo seed) {
        byte[] bytes = new byte[seed.getCurrentRepetition() % 256];
        new Random(seed.getCurrentRepetition()).nextBytes(bytes);
        assertThat(validate(new UnsafeBuffer(bytes))).isNotNull();
    }

    private static int boundaryBiasedByte(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> 0xFF;
            case 1 -> 0x7F;
            case 2 -> random.nextInt(8);
            default -> random.nextInt(256);
        };
    }

    private static ErrorCode validate(UnsafeBuffer buffer) {
        return FrameValidator.validate(buffer, 0, buffer.capacity());
    }
}
