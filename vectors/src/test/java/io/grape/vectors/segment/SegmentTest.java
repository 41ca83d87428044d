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
    private static final long HUGE_PAGE = MappedFile.HUGE_PAGE_BYTES;
    private static final int STRIDE = 448;
    private static final SegmentLayout LAYOUT = new SegmentLayout(1, 100, STRIDE, 1 << 14);

    private final List<Runnable> pendingTasks = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void smallStorePreallocatesLittleSpace() {
        try (Segment segment = createFilledWithOnes()) {
            segment.allocateRow(0);

            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(1) - 1))
                    .isZero();
            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(500)))
                    .isOne();
        }
    }

    @Test
    void hugePageIsAllocatedBeforeKernelCanReadIntoIt() {
        try (Segment segment = createFilledWithOnes()) {
            for (int row = 0; segment.vectorOffset(row + 3) < HUGE_PAGE; row++) {
                segment.allocateRow(row);
            }
            assertZerosEndAt(segment, 2 * HUGE_PAGE);
        }
    }

    @Test
    void smallWritesUseSmallPagesAndLargeBatchesUseHugePages() {
        try (Segment segment = createFilledWithOnes()) {
            int rows = 0;
            while (segment.vectorOffset(rows) < HUGE_PAGE) {
                segment.allocateSmallBatch(1);
                segment.allocateRow(rows);
                segment.rowsRelease(++rows);
            }
            assertZerosEndAt(segment, HUGE_PAGE + Segment.SMALL_PAGE_BYTES);
            pendingTasks.removeLast().run();
            assertZerosEndAt(segment, HUGE_PAGE + 2 * Segment.SMALL_PAGE_BYTES);

            segment.writeVectors(rows, ByteBuffer.allocate(3_000 * STRIDE));

            assertZerosEndAt(segment, 2 * HUGE_PAGE);
            pendingTasks.removeLast().run();
            assertZerosEndAt(segment, 3 * HUGE_PAGE);
        }
    }

    @Test
    void rowTableUsesSmallPagesForSmallBatches() {
        DiskBudget budget = new DiskBudget(Long.MAX_VALUE, _ -> Long.MAX_VALUE);
        try (RowTable table = new RowTable(directory, LAYOUT, HUGE_PAGE, budget, pendingTasks::add)) {
            Segment segment = table.segmentForAppend();
            segment.memory().asSlice(HUGE_PAGE).fill((byte) 1);
            for (int row = 0; segment.vectorOffset(row) < HUGE_PAGE; row++) {
                table.prewriteVectors(1, new UnsafeBuffer(new byte[STRIDE]), 0);
                table.segmentForAppend().rowsRelease(row + 1);
            }
            assertZerosEndAt(segment, HUGE_PAGE + Segment.SMALL_PAGE_BYTES);
        }
    }

    @Test
    void preallocationNeverOverwritesRowsUnderRandomInterleaving() {
        Random random = new Random(96);
        try (Segment segment = createFilledWithOnes()) {
            for (int row = 0; row < LAYOUT.rowCapacity(); row++) {
                if (random.nextInt(4) > 0) {
                    segment.allocateSmallBatch(1);
                }
                segment.allocateRow(row);
                long last = segment.vectorOffset(row + 1) - 1;
                assertThat(segment.memory().get(JAVA_BYTE, last))
                        .as("row %d is allocated", row)
                        .isZero();
                segment.memory().set(JAVA_BYTE, last, (byte) 7);
                segment.rowsRelease(row + 1);
                if (!pendingTasks.isEmpty() && random.nextInt(1_500) == 0) {
                    pendingTasks.removeFirst().run();
                }
            }
            for (int row = 1; row <= LAYOUT.rowCapacity(); row++) {
                assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(row) - 1))
                        .isEqualTo((byte) 7);
            }
        }
    }

    @Test
    void bulkWriteAllocatesHugePages() {
        try (Segment segment = createFilledWithOnes()) {
            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));

            assertZerosEndAt(segment, 2 * HUGE_PAGE);
        }
    }

    @Test
    void preallocationStartsAfterCheckpointedRows() {
        createFilledWithOnes().close();
        try (Segment segment = Segment.open(directory.resolve("segment"), LAYOUT, 0, 7, 7, pendingTasks::add)) {
            segment.allocateRow(7);

            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(7) - 1))
                    .isOne();
            assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(7))).isZero();
        }
    }

    @Test
    void writerSkipsPagesAlreadyPreallocated() {
        try (Segment segment = createFilledWithOnes()) {
            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));
            pendingTasks.removeFirst().run();
            assertZerosEndAt(segment, 3 * HUGE_PAGE);
            segment.memory().set(JAVA_BYTE, 3 * HUGE_PAGE - 1, (byte) 7);

            segment.writeVectors(3_000, ByteBuffer.allocate(5_000 * STRIDE));

            assertThat(segment.vectorOffset(8_000)).isBetween(2 * HUGE_PAGE, 3 * HUGE_PAGE);
            assertThat(segment.memory().get(JAVA_BYTE, 3 * HUGE_PAGE - 1)).isEqualTo((byte) 7);
            assertThat(pendingTasks)
                    .as("preallocation tasks for the following page")
                    .hasSize(1);
        }
    }

    @Test
    void latePreallocationDoesNotOverwriteRows() {
        try (Segment segment = createFilledWithOnes()) {
            for (int row = 0; row < LAYOUT.rowCapacity(); row++) {
                segment.allocateRow(row);
                segment.memory().set(JAVA_BYTE, segment.vectorOffset(row), (byte) 7);
            }
            assertThat(pendingTasks).isNotEmpty();

            pendingTasks.forEach(Runnable::run);

            for (int row = 0; row < LAYOUT.rowCapacity(); row++) {
                assertThat(segment.memory().get(JAVA_BYTE, segment.vectorOffset(row)))
                        .isEqualTo((byte) 7);
            }
        }
    }

    @Test
    void columnsAreAllocatedBeforeBackgroundPreallocationStarts() {
        try (Segment segment = createFilledWithOnes()) {
            int lastRow = (int) ((2 * HUGE_PAGE - LAYOUT.vectorOffset()) / STRIDE) - 1;
            segment.writePoint(lastRow, 1, 1, 1, 1);

            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));

            assertThat(pendingTasks).hasSize(1);
            assertThat(segment.version(lastRow)).isZero();
        }
    }

    @Test
    void vectorsAreWrittenThroughMappingWhilePreallocationIsPending() {
        try (Segment segment = createFilledWithOnes()) {
            segment.writeVectors(0, ByteBuffer.allocate(3_000 * STRIDE));
            byte[] rows = new byte[100 * STRIDE];
            new Random(103).nextBytes(rows);

            // With the interrupt flag set, any channel write would fail.
            Thread.currentThread().interrupt();
            try {
                segment.writeVectors(
                        3_000, ByteBuffer.allocateDirect(rows.length).put(rows).flip());
                segment.allocateRow(3_099);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            assertThat(segment.memory()
                            .asSlice(segment.vectorOffset(3_000), rows.length)
                            .toArray(JAVA_BYTE))
                    .isEqualTo(rows);
        }
    }

    private Segment createFilledWithOnes() {
        Segment segment = Segment.create(directory.resolve("segment"), LAYOUT, 0, pendingTasks::add);
        segment.memory().asSlice(LAYOUT.vectorOffset()).fill((byte) 1);
        return segment;
    }

    private static void assertZerosEndAt(Segment segment, long end) {
        assertThat(segment.memory().get(JAVA_BYTE, end - 1)).isZero();
        assertThat(segment.memory().get(JAVA_BYTE, end)).isOne();
    }
}
