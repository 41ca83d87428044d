package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.chaos.FaultEvent.Kind;
import io.grape.raft.journal.JournalBackEnd;
import io.grape.testbed.DiskMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class FaultScheduleTest {
    private static List<FaultEvent> events(long seed, int count, String... names) {
        FaultSchedule schedule =
                new FaultSchedule(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), List.of(names), true);
        List<FaultEvent> events = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            events.add(schedule.next());
        }
        return events;
    }

    @Test
    void eachRoundContainsEveryKindByWeight() {
        int roundLength = Arrays.stream(Kind.values()).mapToInt(Kind::weight).sum();
        for (int from : new int[] {0, roundLength}) {
            List<Kind> kinds = events(1, 2 * roundLength).subList(from, from + roundLength).stream()
                    .map(FaultEvent::kind)
                    .toList();
            for (Kind kind : Kind.values()) {
                assertThat(kinds).filteredOn(candidate -> candidate == kind).hasSize(kind.weight());
            }
        }
    }

    @Test
    void remainingDamageHasTheSelectedKindsThatDidNotOccur() {
        FaultSchedule schedule = new FaultSchedule(new SplittableRandom(1), List.of("pause", "wipe"), false);
        assertThat(schedule.remainingDamage()).extracting(FaultEvent::kind).containsExactly(Kind.WIPE);
        schedule.next();
        schedule.next();
        assertThat(schedule.remainingDamage()).isEmpty();
    }

    @Test
    void seedDeterminesSchedule() {
        assertThat(events(3, 40)).isEqualTo(events(3, 40));
        assertThat(events(3, 40)).isNotEqualTo(events(4, 40));
    }

    @Test
    void rerunCommandIncludesDurationFaultsAndDefect() {
        ChaosRun.Settings settings = new ChaosRun.Settings(
                7,
                5,
                64,
                Duration.ofSeconds(12),
                Path.of("."),
                DiskMode.SHARED,
                "dedupe-off",
                List.of("kill-majority", "migration"),
                Threading.AUTO,
                JournalBackEnd.WRITE);

        assertThat(settings.command())
                .isEqualTo("./grape chaos --seed 7 --nodes 5 --minutes 0.2 --groups 64 --faults kill-majority,migration"
                        + " --defect dedupe-off --threading auto --shared-disk");
    }

    @Test
    void networkFaultsAreUnavailableOnLoopback() {
        RandomGenerator random = new SplittableRandom(6);

        assertThat(Stream.generate(new FaultSchedule(random, List.of(), false)::next)
                        .limit(100))
                .noneMatch(event -> event.kind().needsNetwork());
        assertThatThrownBy(() -> new FaultSchedule(random, List.of("partition"), false))
                .hasMessageContaining("loopback");
    }

    @Test
    void schedulesOnlySelectedFaults() {
        assertThat(events(5, 20, "kill-majority", "migration"))
                .extracting(FaultEvent::kind)
                .containsOnly(Kind.KILL_MAJORITY, Kind.MIGRATION);
        assertThatThrownBy(() -> events(5, 1, "earthquake")).hasMessageContaining("kill_majority");
    }
}
