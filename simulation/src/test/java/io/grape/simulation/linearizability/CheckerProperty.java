package io.grape.simulation.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.simulation.linearizability.CheckReport.Verdict;
import io.grape.simulation.linearizability.history.History;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CheckerProperty {
    private static final LinearizabilityChecker CHECKER = new LinearizabilityChecker();

    @SeededTest(cases = 500)
    @Tag("extended")
    void acceptsHistoriesOfCorrectRegister(
            long seed, @Range(min = 1, max = 8) int clients, @Range(min = 1, max = 40) int values) {
        History history = new RandomHistories(new SplittableRandom(seed), values).run(60, clients);
        assertThat(CHECKER.check(history))
                .satisfies(report ->
                        assertThat(report.verdict()).as(report::toString).isEqualTo(Verdict.LINEARIZABLE));
    }

    @SeededTest(cases = 3_000)
    @Tag("extended")
    void agreesWithBruteForceOnMutatedHistories(long seed, @Range(min = 1, max = 3) int mutations) {
        History history = mutatedHistory(seed, mutations);
        CheckReport report = CHECKER.check(history);
        assertThat(report.isLinearizable())
                .as(() -> history.operations() + "\n" + report)
                .isEqualTo(new BruteForceChecker(history).isLinearizable());
    }

    @SeededTest(cases = 1_000)
    void agreesWithBruteForceWhenPositionsAreLowerBounds(long seed) {
        History history =
                new History(History.Positions.AT_LEAST, mutatedHistory(seed, 2).operations());
        CheckReport report = CHECKER.check(history);
        assertThat(report.isLinearizable())
                .as(() -> history.operations() + "\n" + report)
                .isEqualTo(new BruteForceChecker(history).isLinearizable());
    }

    @Test
    void mutationProducesBothValidAndInvalidHistories() {
        int linearizableCount = 0;
        for (long seed = 0; seed < 1_000; seed++) {
            linearizableCount += new BruteForceChecker(mutatedHistory(seed, 2)).isLinearizable() ? 1 : 0;
        }
        assertThat(linearizableCount).isBetween(200, 800);
    }

    private static History mutatedHistory(long seed, int mutations) {
        SplittableRandom random = new SplittableRandom(seed);
        History history = new RandomHistories(random, 1 + random.nextInt(6)).run(2 + random.nextInt(5), 3);
        for (int i = 0; i < mutations && !history.operations().isEmpty(); i++) {
            history = RandomHistories.mutate(history, random);
        }
        return history;
    }
}
