package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WritePacerTest {
    private static final long LIMIT = 1_000;

    private final WritePacer pacer = new WritePacer(LIMIT);

    @BeforeEach
    void writeFarMoreThanTheLimit() {
        pacer.onCopied(0, 0, 0);
        pacer.onChanged(5, 100 * LIMIT);
        pacer.onCopied(0, 0, 1);
        assertThat(pacer.isThrottled()).isTrue();
    }

    @Test
    void stalledCopyReleasesWriters() {
        pacer.onCopied(0, 0, WritePacer.STALL_NS);

        assertThat(pacer.isThrottled()).isFalse();
        assertThat(pacer.isBacklogSmall()).isFalse();
    }

    @Test
    void waitAfterALargeWriteIsShortButGrowsIfItIsRepeated() {
        pacer.onCopied(0, 2 * LIMIT, 2);
        assertThat(pacer.isThrottled()).isFalse();

        pacer.onChanged(6, 200 * LIMIT);
        pacer.onCopied(0, 2 * LIMIT, 3);
        pacer.onCopied(0, 4 * LIMIT, 4);
        assertThat(pacer.isThrottled()).isTrue();
    }

    @Test
    void backlogEndsWithTheRoundThatIncludesTheWrite() {
        pacer.onCopied(4, 1, 2);
        assertThat(pacer.isBacklogSmall()).isFalse();

        pacer.onCopied(5, 2, 3);
        assertThat(pacer.isBacklogSmall()).isTrue();
        assertThat(pacer.isThrottled()).isFalse();
    }
}
