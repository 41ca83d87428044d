package io.grape.vectors.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PayloadExtentTest {
    private static final int FILE_BYTES = 1 << 17;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "13, true", "65536, false", "65536, true"})
    void payloadRoundTripsFromHeapAndDirectBuffers(int length, boolean isDirect) {
        byte[] message = new byte[3 + length];
        new SplittableRandom(length).nextBytes(message);
        UnsafeBuffer source = new UnsafeBuffer(
                isDirect ? ByteBuffer.allocateDirect(message.length).put(message) : ByteBuffer.wrap(message));
        ExpandableArrayBuffer target = new ExpandableArrayBuffer();

        try (PayloadExtent extent = PayloadExtent.create(directory.resolve("payloads"), FILE_BYTES, 0)) {
            extent.allocate(length);
            extent.read(extent.append(source, 3, length), length, target);
        }

        assertThat(Arrays.copyOf(target.byteArray(), length)).isEqualTo(Arrays.copyOfRange(message, 3, message.length));
    }

    @ParameterizedTest
    @CsvSource({"-1, 8", "131068, 8", "64, 100000000"})
    void outOfBoundsReferenceIsRejectedWithoutGrowingBuffer(int offset, int length) {
        ExpandableArrayBuffer target = new ExpandableArrayBuffer(1);

        try (PayloadExtent extent = PayloadExtent.create(directory.resolve("payloads"), FILE_BYTES, 0)) {
            assertThatThrownBy(() -> extent.read(offset, length, target)).isInstanceOf(IndexOutOfBoundsException.class);
        }

        assertThat(target.capacity()).isOne();
    }
}
