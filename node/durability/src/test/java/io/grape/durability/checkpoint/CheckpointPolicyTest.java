package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CheckpointPolicyTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIB = 1 << 20;

    private final CheckpointPolicy defaults =
            new CheckpointPolicy(100_000, 256 * MIB, 300 * SECOND_NS, SECOND_NS, new CheckpointPolicy.Trailing(0, 0));
    private final List<CheckpointPolicy> groups =
            IntStream.rangeClosed(1, 1024).mapToObj(defaults::staggered).toList();

    @Test
    void staggeringSpreadsGroupsWithinTimeLimit() {
        assertThat(dueAfterSeconds(199)).isZero();
        for (int second = 200; second <= 300; second++) {
            assertThat(dueAfterSeconds(second) - dueAfterSeconds(second - 1)).isLessThanOrEqualTo(11);
        }
        assertThat(dueAfterSeconds(300)).isEqualTo(groups.size());
    }

    @Test
    void staggeringSpreadsGroupsWithinJournalLimit() {
        for (int mib = 1; mib <= 256; mib++) {
            assertThat(dueAfterMib(mib) - dueAfterMib(mib - 1)).isLessThanOrEqualTo(13);
        }
        assertThat(dueAfterMib(256)).isEqualTo(groups.size());
    }

    @Test
    void staggeringShiftsSmallClusterByLessThanOneSecond() {
        assertThat(groups.subList(0, 9)).noneMatch(group -> group.progress(1, 0, 299 * SECOND_NS) >= 1);
    }

    private long dueAfterSeconds(int seconds) {
        return count(group -> group.progress(1, 0, seconds * SECOND_NS) >= 1);
    }

    private long dueAfterMib(int mib) {
        return count(group -> group.progress(1, mib * MIB, SECOND_NS) >= 1);
    }

    private long count(Predicate<CheckpointPolicy> predicate) {
        return groups.stream().filter(predicate).count();
    }
}
