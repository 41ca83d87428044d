package io.grape.vectors.segment;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where zeros are written ahead of vectors, seen in a file that is full of ones. */
class SegmentTest {
    private static final long HUGE = MappedFile.HUGE_PAGE_BYTES;
    private static final int STRIDE = 448;
    private static final SegmentLayout LAYOUT = new SegmentLayout(1, 100, STRIDE, 1 << 14);

    @TempDir
    private Path directory;

    @Test
    void aSmallStoreTakesLittleOfTheDisk() {
        try (Segment segment = fullOfOnes()) {
            segment.prepareRow(0);

            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(1) - 1))
                    .isZero();
            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(500)))
                    .isOne();
        }
    }

    @Test
    void aHugePageIsWrittenAsAWholeBeforeAKernelCanReadIntoIt() {
        try (Segment segment = fullOfOnes()) {
            for (int row = 0; segment.vectorOffset(row + 3) < HUGE; row++) {
                segment.prepareRow(row);
            }
            assertZerosEndAt(segment, 2 * HUGE);
        }
    }

    @Test
    void vectorsOfABatchLieInHugePagesToo() {
        try (Segment segment = fullOfOnes()) {
            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));

            assertZerosEndAt(segment, 2 * HUGE);
        }
    }

    @Test
    void zerosBeginBehindTheRowsOfACheckpoint() {
        fullOfOnes().close();
        try (Segment segment = Segment.open(directory.resolve("segment"), LAYOUT, 0, 7, 7)) {
            segment.prepareRow(7);

            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(7) - 1))
                    .isOne();
            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(7))).isZero();
        }
    }

    private Segment fullOfOnes() {
        Segment segment = Segment.create(directory.resolve("segment"), LAYOUT, 0);
        segment.memory().asSlice(LAYOUT.vectorOffset()).fill((byte) 1);
        return segment;
    }

    private static void assertZerosEndAt(Segment segment, long end) {
        assertThat(segment.memory().get(JAVA_BYTE, end - 1)).isZero();
        assertThat(segment.memory().get(JAVA_BYTE, end)).isOne();
    }
}
