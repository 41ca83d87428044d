package io.grape.vectors.segment;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests preallocation by filling a segment with ones and observing which ranges are zeroed. */
class SegmentTest {
    private static final long HUGE = MappedFile.HUGE_PAGE_BYTES;
    private static final int STRIDE = 448;
    private static final SegmentLayout LAYOUT = new SegmentLayout(1, 100, STRIDE, 1 << 14);

    private final List<Runnable> asked = new ArrayList<>();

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
    void shortWritesTakeASmallPageAtATimeAndABatchBehindThemHugeOnesAgain() {
        try (Segment segment = fullOfOnes()) {
            int rows = 0;
            while (segment.vectorOffset(rows) < HUGE) {
                segment.prepareFewVectors(1);
                segment.prepareRow(rows);
                segment.rowsRelease(++rows);
            }
            assertZerosEndAt(segment, HUGE + Segment.SMALL_PAGE_BYTES);
            asked.removeLast().run();
            assertZerosEndAt(segment, HUGE + 2 * Segment.SMALL_PAGE_BYTES);

            segment.writeVectors(rows, ByteBuffer.allocate(3_000 * STRIDE));

            assertZerosEndAt(segment, 2 * HUGE);
            asked.removeLast().run();
            assertZerosEndAt(segment, 3 * HUGE);
        }
    }

    @Test
    void aTableAsksForSmallPagesWhereItIsToldOfAShortWrite() {
        DiskBudget budget = new DiskBudget(Long.MAX_VALUE, _ -> Long.MAX_VALUE);
        try (RowTable table = new RowTable(directory, LAYOUT, HUGE, budget, asked::add)) {
            Segment segment = table.openSegment();
            segment.memory().asSlice(HUGE).fill((byte) 1);
            for (int row = 0; segment.vectorOffset(row) < HUGE; row++) {
                table.writeAhead(1, new UnsafeBuffer(new byte[STRIDE]), 0);
                table.openSegment().rowsRelease(row + 1);
            }
            assertZerosEndAt(segment, HUGE + Segment.SMALL_PAGE_BYTES);
        }
    }

    @Test
    void noZeroFallsOnARowHoweverPagesOfBothSizesAndTheHelperTakeTurns() {
        Random random = new Random(96);
        try (Segment segment = fullOfOnes()) {
            for (int row = 0; row < LAYOUT.rowCapacity(); row++) {
                if (random.nextInt(4) > 0) {
                    segment.prepareFewVectors(1);
                }
                segment.prepareRow(row);
                long last = segment.vectorOffset(row + 1) - 1;
                assertThat(segment.memory().get(JAVA_BYTE, last))
                        .as("row %d is allocated", row)
                        .isZero();
                segment.memory().set(JAVA_BYTE, last, (byte) 7);
                segment.rowsRelease(row + 1);
                if (!asked.isEmpty() && random.nextInt(1_500) == 0) {
                    asked.removeFirst().run();
                }
            }
            for (int row = 1; row <= LAYOUT.rowCapacity(); row++) {
                assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(row) - 1))
                        .isEqualTo((byte) 7);
            }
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
        try (Segment segment = Segment.open(directory.resolve("segment"), LAYOUT, 0, 7, 7, asked::add)) {
            segment.prepareRow(7);

            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(7) - 1))
                    .isOne();
            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(7))).isZero();
        }
    }

    @Test
    void theWriterFillsNoPageThatItsHelperHasFilled() {
        try (Segment segment = fullOfOnes()) {
            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));
            asked.removeFirst().run();
            assertZerosEndAt(segment, 3 * HUGE);
            segment.memory().set(JAVA_BYTE, 3 * HUGE - 1, (byte) 7);

            segment.writeVectors(3_000, ByteBuffer.allocate(5_000 * STRIDE));

            assertThat(segment.vectorOffset(8_000)).isBetween(2 * HUGE, 3 * HUGE);
            assertThat(segment.memory().get(JAVA_BYTE, 3 * HUGE - 1)).isEqualTo((byte) 7);
            assertThat(asked).as("preallocation tasks for the following page").hasSize(1);
        }
    }

    @Test
    void aHelperThatComesLateLeavesRowsAlone() {
        try (Segment segment = fullOfOnes()) {
            for (int row = 0; row < LAYOUT.rowCapacity(); row++) {
                segment.prepareRow(row);
                segment.memory().set(JAVA_BYTE, segment.vectorOffset(row), (byte) 7);
            }
            assertThat(asked).isNotEmpty();

            asked.forEach(Runnable::run);

            for (int row = 0; row < LAYOUT.rowCapacity(); row++) {
                assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(row)))
                        .isEqualTo((byte) 7);
            }
        }
    }

    @Test
    void theColumnsOfAPageAreReadyBeforeItsHelperTakesTheFile() {
        try (Segment segment = fullOfOnes()) {
            int lastRow = (int) ((2 * HUGE - LAYOUT.vectorOffset()) / STRIDE) - 1;
            segment.writePoint(lastRow, 1, 1, 1, 1);

            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));

            assertThat(asked).hasSize(1);
            assertThat(segment.version(lastRow)).isZero();
        }
    }

    @Test
    void vectorsNeedNoWriteToTheFileWhileItsHelperMayHoldIt() {
        try (Segment segment = fullOfOnes()) {
            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));
            byte[] rows = new byte[100 * STRIDE];
            new Random(103).nextBytes(rows);

            // With the interrupt flag set, any channel write would fail.
            Thread.currentThread().interrupt();
            try {
                segment.writeVectors(
                        3_000, ByteBuffer.allocateDirect(rows.length).put(rows).flip());
                segment.prepareRow(3_099);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            assertThat(segment.memory()
                            .asSlice(segment.vectorOffset(3_000), rows.length)
                            .toArray(JAVA_BYTE))
                    .isEqualTo(rows);
        }
    }

    private Segment fullOfOnes() {
        Segment segment = Segment.create(directory.resolve("segment"), LAYOUT, 0, asked::add);
        segment.memory().asSlice(LAYOUT.vectorOffset()).fill((byte) 1);
        return segment;
    }

    private static void assertZerosEndAt(Segment segment, long end) {
        assertThat(segment.memory().get(JAVA_BYTE, end - 1)).isZero();
        assertThat(segment.memory().get(JAVA_BYTE, end)).isOne();
    }
}
