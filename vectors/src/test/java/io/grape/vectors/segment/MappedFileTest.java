package io.grape.vectors.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedFileTest {
    private static final long HUGE = MappedFile.HUGE_PAGE_BYTES;

    @TempDir
    private Path directory;

    private MappedFile fullOfOnes() {
        MappedFile file = MappedFile.create(directory.resolve("file"), 4 * HUGE);
        file.memory().fill((byte) 1);
        return file;
    }

    private static void assertZeros(MappedFile file, long from, long to) {
        for (long at = from; at < to; at++) {
            if (file.memory().get(ValueLayout.JAVA_BYTE, at) != 0) {
                throw new AssertionError("expected zero at offset " + at);
            }
        }
        assertThat(file.memory().get(ValueLayout.JAVA_BYTE, from - 1)).isEqualTo((byte) 1);
        assertThat(file.memory().get(ValueLayout.JAVA_BYTE, to)).isEqualTo((byte) 1);
    }

    @Test
    void zerosReachFromTheFirstByteToBeforeTheLastAndNoFarther() {
        try (MappedFile file = fullOfOnes()) {
            file.zeroFill(100, 3 * HUGE + 5);

            assertZeros(file, 100, 3 * HUGE + 5);
        }
    }

    @Test
    void zerosInPagesReachAsFar() {
        try (MappedFile file = fullOfOnes()) {
            file.zeroFillInPages(4095, 12_290);

            assertZeros(file, 4095, 12_290);
        }
    }

    @Test
    void whatIsFilledAheadEndsWithAHugePageOrAtTheLimit() {
        try (MappedFile file = fullOfOnes()) {
            assertThat(file.zeroFillAhead(100, 200, 3 * HUGE)).isEqualTo(HUGE);
            assertThat(file.zeroFillAhead(HUGE, HUGE + 1, HUGE + 7)).isEqualTo(HUGE + 7);

            assertZeros(file, 100, HUGE + 7);
        }
    }
}
