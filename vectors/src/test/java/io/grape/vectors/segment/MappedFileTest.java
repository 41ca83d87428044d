package io.grape.vectors.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedFileTest {
    private static final long HUGE_PAGE = MappedFile.HUGE_PAGE_BYTES;

    @TempDir
    private Path directory;

    private MappedFile createFilledWithOnes() {
        MappedFile file = MappedFile.create(directory.resolve("file"), 4 * HUGE_PAGE);
        file.memory().fill((byte) 1);
        return file;
    }

    private static void assertZeros(MappedFile file, long from, long to) {
        for (long offset = from; offset < to; offset++) {
            if (file.memory().get(ValueLayout.JAVA_BYTE, offset) != 0) {
                throw new AssertionError("expected zero at offset " + offset);
            }
        }
        assertThat(file.memory().get(ValueLayout.JAVA_BYTE, from - 1)).isEqualTo((byte) 1);
        assertThat(file.memory().get(ValueLayout.JAVA_BYTE, to)).isEqualTo((byte) 1);
    }

    @Test
    void zeroFillCoversExactRange() {
        try (MappedFile file = createFilledWithOnes()) {
            file.zeroFill(100, 3 * HUGE_PAGE + 5);

            assertZeros(file, 100, 3 * HUGE_PAGE + 5);
        }
    }

    @Test
    void zeroFillInPagesCoversExactRange() {
        try (MappedFile file = createFilledWithOnes()) {
            file.zeroFillInPages(4095, 12_290);

            assertZeros(file, 4095, 12_290);
        }
    }

    @Test
    void zeroFillExtendsToHugePageBoundaryOrLimit() {
        try (MappedFile file = createFilledWithOnes()) {
            assertThat(file.zeroFillToHugePageEnd(100, 200, 3 * HUGE_PAGE)).isEqualTo(HUGE_PAGE);
            assertThat(file.zeroFillToHugePageEnd(HUGE_PAGE, HUGE_PAGE + 1, HUGE_PAGE + 7))
                    .isEqualTo(HUGE_PAGE + 7);

            assertZeros(file, 100, HUGE_PAGE + 7);
        }
    }
}
