package io.grape.benchmarks.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.benchmarks.chaos.Episode.Kind;
import io.grape.benchmarks.chaos.nodes.Disks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private static List<Episode> episodes(long seed, int count, String... only) {
        Schedule schedule =
                new Schedule(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), List.of(only), true);
        List<Episode> episodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            episodes.add(schedule.next());
        }
        return episodes;
    }

    @Test
    void everyKindComesInEachRoundAsOftenAsItWeighs() {
        int round = Arrays.stream(Kind.values()).mapToInt(Kind::weight).sum();
        for (int from : new int[] {0, round}) {
            List<Kind> kinds = episodes(1, 2 * round).subList(from, from + round).stream()
                    .map(Episode::kind)
                    .toList();
            for (Kind kind : Kind.values()) {
                assertThat(kinds).filteredOn(each -> each == kind).hasSize(kind.weight());
            }
        }
    }

    @Test
    void theSameSeedDrawsTheSameScheduleAndAnotherOneAnother() {
        assertThat(episodes(3, 40)).isEqualTo(episodes(3, 40));
        assertThat(episodes(3, 40)).isNotEqualTo(episodes(4, 40));
    }

    @Test
    void theCommandOfARunNamesItsLengthItsFaultsAndItsDefect() {
        ChaosRun.Settings run = new ChaosRun.Settings(
                7,
                5,
                64,
                Duration.ofSeconds(12),
                Path.of("."),
                Disks.SHARED,
                "dedupe-off",
                List.of("kill-majority", "migration"));

        assertThat(run.command())
                .isEqualTo("./grape chaos --seed 7 --nodes 5 --minutes 0.2 --groups 64 --faults kill-majority,migration"
                        + " --defect dedupe-off --shared-disk");
    }

    @Test
    void onLoopbackFaultsOfTheNetworkAreLeftOutAndRefusedByName() {
        RandomGenerator random = new SplittableRandom(6);

        assertThat(Stream.generate(new Schedule(random, List.of(), false)::next).limit(100))
                .noneMatch(episode -> episode.kind().needsNetwork());
        assertThatThrownBy(() -> new Schedule(random, List.of("partition"), false))
                .hasMessageContaining("loopback");
    }

    @Test
    void onlyTheFaultsThatAreNamedCome() {
        assertThat(episodes(5, 20, "kill-majority", "migration"))
                .extracting(Episode::kind)
                .containsOnly(Kind.KILL_MAJORITY, Kind.HAND_OFF);
        assertThatThrownBy(() -> episodes(5, 1, "earthquake")).hasMessageContaining("kill_majority");
    }
}
