package io.grape.simulation.linearizability;

import static io.grape.simulation.linearizability.history.Call.ABSENT_VERSION;
import static io.grape.simulation.linearizability.history.Outcome.NOT_REPORTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.linearizability.CheckReport.Verdict;
import io.grape.simulation.linearizability.history.History;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the checker on hand-written histories with known verdicts. */
class LabelledHistoriesTest {
    private static HistoryBuilder history() {
        return new HistoryBuilder();
    }

    static Stream<Arguments> goodWritesAndUnknownOutcomes() {
        return Stream.of(
                Arguments.of("empty history", history().exact()),
                Arguments.of(
                        "read of a point that was never written",
                        history().readMissing(0, 1).exact()),
                Arguments.of(
                        "read after write",
                        history().write(0, 1, 7, 5).read(2, 3, 7, 5).exact()),
                Arguments.of(
                        "read observes a concurrent write",
                        history().write(0, 10, 7, 5).read(1, 2, 7, 5).exact()),
                Arguments.of(
                        "read does not observe a concurrent write",
                        history().write(0, 10, 7, 5).readMissing(1, 2).exact()),
                Arguments.of(
                        "call and response with equal timestamps are concurrent",
                        history().write(0, 5, 7, 5).readMissing(5, 6).exact()),
                Arguments.of(
                        "concurrent writes are ordered by version, not by call time",
                        history()
                                .write(0, 10, 1, 6)
                                .write(1, 9, 2, 5)
                                .read(11, 12, 1, 6)
                                .exact()),
                Arguments.of(
                        "pending write takes effect late",
                        history()
                                .pendingWrite(0, 1)
                                .write(1, 2, 2, 5)
                                .read(3, 4, 2, 5)
                                .read(5, 6, 1, 9)
                                .exact()),
                Arguments.of(
                        "pending write never takes effect",
                        history()
                                .pendingWrite(0, 1)
                                .write(1, 2, 2, 5)
                                .read(3, 4, 2, 5)
                                .read(50, 60, 2, 5)
                                .exact()),
                Arguments.of(
                        "pending delete takes effect between two reads",
                        history()
                                .write(0, 1, 2, 5)
                                .pendingDelete(2)
                                .read(3, 4, 2, 5)
                                .readMissing(5, 6)
                                .exact()),
                Arguments.of(
                        "failed write has no effect",
                        history().failedWrite(0, 1, 7).readMissing(2, 3).exact()),
                Arguments.of(
                        "a chain of compare-and-sets",
                        history()
                                .compareAndSet(0, 1, ABSENT_VERSION, 1, 5)
                                .compareAndSet(2, 3, 5, 2, 8)
                                .deleteIf(4, 5, 8, 9)
                                .compareAndSet(6, 7, ABSENT_VERSION, 3, 12)
                                .exact()));
    }

    static Stream<Arguments> goodConditionsAndPositions() {
        return Stream.of(
                Arguments.of(
                        "one of two compare-and-sets on the same version is rejected",
                        history()
                                .write(0, 1, 1, 5)
                                .compareAndSet(2, 9, 5, 2, 7)
                                .rejectedCompareAndSet(3, 8, 5, 3, 7)
                                .read(10, 11, 2, 7)
                                .exact()),
                Arguments.of(
                        "pending compare-and-set causes another to be rejected",
                        history()
                                .write(0, 1, 1, 5)
                                .pendingCompareAndSet(2, 5, 2)
                                .rejectedCompareAndSet(3, 4, 5, 3, NOT_REPORTED)
                                .exact()),
                Arguments.of(
                        "second delete finds nothing",
                        history()
                                .write(0, 1, 1, 5)
                                .delete(2, 3, 6, 1)
                                .delete(4, 5, 7, 0)
                                .exact()),
                Arguments.of(
                        "search returns stale data",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 3, 2, 8)
                                .search(4, 5, 0, 7, 5)
                                .exact()),
                Arguments.of(
                        "searches observe old and new positions in any order",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 3, 2, 8)
                                .search(4, 5, 8, 9, 8)
                                .searchMissing(6, 7, 0, 4)
                                .search(8, 9, 5, 5, 5)
                                .exact()),
                Arguments.of(
                        "search racing with the apply thread observes a write beyond its position",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 6, 2, 8)
                                .search(3, 7, 5, 7, 8)
                                .atLeast()),
                Arguments.of(
                        "search races with a delete",
                        history()
                                .write(0, 1, 1, 5)
                                .delete(2, 6, 8, 1)
                                .searchMissing(3, 7, 5, 7)
                                .atLeast()));
    }

    static Stream<Arguments> goodOpenReadsAndTwoPoints() {
        return Stream.of(
                Arguments.of(
                        "read without a response",
                        history().pendingRead(0).write(1, 2, 1, 5).exact()),
                Arguments.of(
                        "pending write is read without a version, then with one",
                        history()
                                .pendingWrite(0, 1)
                                .read(1, 2, 1, NOT_REPORTED)
                                .read(3, 4, 1, 6)
                                .write(5, 6, 2, 7)
                                .exact()),
                Arguments.of(
                        "points are independent",
                        history()
                                .point(1)
                                .write(0, 1, 1, 5)
                                .point(2)
                                .readMissing(2, 3)
                                .write(4, 5, 9, 6)
                                .point(1)
                                .read(6, 7, 1, 5)
                                .exact()));
    }

    static Stream<Arguments> badReadsAndConditions() {
        return Stream.of(
                Arguments.of(
                        "stale read",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 3, 2, 6)
                                .read(4, 5, 1, 5)
                                .exact()),
                Arguments.of(
                        "lost update",
                        history().write(0, 1, 1, 5).readMissing(2, 3).exact()),
                Arguments.of(
                        "read of a value that was never written",
                        history().write(0, 1, 1, 5).read(2, 3, 9, 6).exact()),
                Arguments.of(
                        "read of a version that was never written",
                        history().write(0, 1, 1, 5).read(2, 3, 1, 6).exact()),
                Arguments.of(
                        "an unacknowledged write was read and then vanished",
                        history()
                                .write(0, 1, 1, 5)
                                .pendingWrite(2, 2)
                                .read(3, 4, 2, 6)
                                .read(5, 6, 1, 5)
                                .exact()),
                Arguments.of(
                        "both compare-and-sets on one version succeed",
                        history()
                                .write(0, 1, 1, 5)
                                .compareAndSet(2, 9, 5, 2, 6)
                                .compareAndSet(2, 9, 5, 3, 7)
                                .exact()),
                Arguments.of(
                        "both inserts of an absent point succeed",
                        history()
                                .compareAndSet(0, 9, ABSENT_VERSION, 1, 5)
                                .compareAndSet(0, 9, ABSENT_VERSION, 2, 6)
                                .exact()),
                Arguments.of(
                        "compare-and-set is rejected although the version matches",
                        history()
                                .write(0, 1, 1, 5)
                                .rejectedCompareAndSet(2, 3, 5, 2, NOT_REPORTED)
                                .exact()),
                Arguments.of(
                        "rejection reports a version that the point never had",
                        history()
                                .write(0, 1, 1, 5)
                                .rejectedCompareAndSet(2, 3, 4, 2, 6)
                                .exact()),
                Arguments.of(
                        "a failed write is read",
                        history().failedWrite(0, 1, 7).read(2, 3, 7, 5).exact()));
    }

    static Stream<Arguments> badOrdersAndRepeats() {
        return Stream.of(
                Arguments.of(
                        "reads go back in time",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 20, 2, 6)
                                .read(3, 4, 2, 6)
                                .read(5, 6, 1, 5)
                                .exact()),
                Arguments.of(
                        "deleted point reappears",
                        history()
                                .write(0, 1, 1, 5)
                                .delete(2, 3, 6, 1)
                                .read(4, 5, 1, 5)
                                .exact()),
                Arguments.of(
                        "a write is applied twice",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 3, 2, 6)
                                .read(4, 5, 1, 7)
                                .exact()),
                Arguments.of(
                        "pending write is applied twice",
                        history()
                                .pendingWrite(0, 1)
                                .read(1, 2, 1, 5)
                                .write(3, 4, 2, 6)
                                .read(5, 6, 1, 7)
                                .exact()),
                Arguments.of(
                        "pending delete is applied twice",
                        history()
                                .write(0, 1, 1, 5)
                                .pendingDelete(2)
                                .readMissing(3, 4)
                                .write(5, 6, 2, 8)
                                .readMissing(7, 8)
                                .exact()),
                Arguments.of(
                        "delete of an existing point reports no change",
                        history().write(0, 1, 1, 5).delete(2, 3, 6, 0).exact()),
                Arguments.of(
                        "delete of an absent point reports a change",
                        history().delete(0, 1, 5, 1).exact()),
                Arguments.of(
                        "versions contradict real-time order",
                        history().write(0, 1, 1, 6).write(2, 3, 2, 5).exact()),
                Arguments.of(
                        "two writes have the same version",
                        history().write(0, 9, 1, 5).write(0, 9, 2, 5).exact()),
                Arguments.of(
                        "read observes a future write",
                        history().read(0, 1, 1, 5).write(2, 3, 1, 5).exact()));
    }

    static Stream<Arguments> badPositions() {
        return Stream.of(
                Arguments.of(
                        "two reads disagree about the order of two writes",
                        history()
                                .write(0, 20, 1, NOT_REPORTED)
                                .write(0, 20, 2, NOT_REPORTED)
                                .read(1, 2, 1, NOT_REPORTED)
                                .read(3, 4, 2, NOT_REPORTED)
                                .read(5, 6, 1, NOT_REPORTED)
                                .exact()),
                Arguments.of(
                        "a search misses a write below its position",
                        history().write(0, 1, 1, 5).searchMissing(2, 3, 0, 6).exact()),
                Arguments.of(
                        "a search misses a write below its position, which is a lower bound",
                        history().write(0, 1, 1, 5).searchMissing(2, 3, 0, 6).atLeast()),
                Arguments.of(
                        "search returns a version that was overwritten before its position",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 3, 2, 6)
                                .search(4, 5, 0, 6, 5)
                                .atLeast()),
                Arguments.of(
                        "search observes a write beyond its exact position",
                        history()
                                .write(0, 1, 1, 5)
                                .write(2, 3, 2, 8)
                                .search(4, 5, 0, 7, 8)
                                .exact()),
                Arguments.of(
                        "search returns a point that was deleted before its position",
                        history()
                                .write(0, 1, 1, 5)
                                .delete(2, 3, 6, 1)
                                .search(4, 5, 0, 7, 5)
                                .exact()),
                Arguments.of(
                        "search position is below the requested minimum",
                        history().write(0, 1, 1, 5).searchMissing(2, 3, 5, 4).exact()),
                Arguments.of(
                        "search observes a write that was called after its response",
                        history().search(0, 1, 0, 5, 5).write(2, 3, 1, 5).exact()),
                Arguments.of(
                        "write index is below a previously observed position",
                        history()
                                .write(0, 1, 1, 5)
                                .read(2, 3, 1, 5, 9)
                                .write(4, 5, 2, 8)
                                .exact()),
                Arguments.of(
                        "one of two points is not linearizable",
                        history()
                                .point(1)
                                .write(0, 1, 1, 5)
                                .point(2)
                                .write(2, 3, 1, 6)
                                .readMissing(4, 5)
                                .exact()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"goodWritesAndUnknownOutcomes", "goodConditionsAndPositions", "goodOpenReadsAndTwoPoints"})
    void acceptsLinearizableHistory(String label, History history) {
        CheckReport report = new LinearizabilityChecker().check(history);
        assertThat(report.violations()).as(label).isEmpty();
        assertThat(report.verdict()).isEqualTo(Verdict.LINEARIZABLE);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"badReadsAndConditions", "badOrdersAndRepeats", "badPositions"})
    void rejectsNonLinearizableHistoryWithExplanation(String label, History history) {
        CheckReport report = new LinearizabilityChecker().check(history);
        assertThat(report.verdict()).as(label).isEqualTo(Verdict.NOT_LINEARIZABLE);
        assertThat(report.violations())
                .singleElement()
                .satisfies(violation -> assertThat(violation.explanation())
                        .contains("no order of these operations explains", "longest order: ", "\n  > operation "));
    }

    @Test
    void explanationContainsOnlyRelevantOperations() {
        History history = history()
                .write(0, 1, 1, 5)
                .read(2, 3, 1, 5)
                .write(4, 5, 2, 6)
                .read(6, 7, 2, 6)
                .write(8, 9, 3, 7)
                .read(10, 11, 2, 6)
                .write(12, 13, 4, 8)
                .read(14, 15, 4, 8)
                .exact();
        CheckReport report = new LinearizabilityChecker().check(history);
        assertThat(report.violations().getFirst().explanation()).isEqualTo("""
                point 0:1 is not linearizable: no order of these operations explains the response to operation 5
                    operation 2, client 2 [4..5] upsert 2 if any -> written 6 changed 1
                    operation 4, client 4 [8..9] upsert 3 if any -> written 7 changed 1
                  > operation 5, client 5 [10..11] read -> found 6 value 2 position -
                  longest order: 2, 4; resulting state: value 3 at version 7""");
        assertThat(report.toString()).startsWith("NOT_LINEARIZABLE: 8 operations on 1 points, ");
    }

    @Test
    void verdictIsUndecidedWhenSearchLimitIsReached() {
        HistoryBuilder history = history();
        for (int i = 0; i < 12; i++) {
            history.write(0, 100, i, NOT_REPORTED);
        }
        History invalidHistory = history.read(101, 102, 99, NOT_REPORTED).exact();
        assertThat(new LinearizabilityChecker(1_000).check(invalidHistory))
                .satisfies(report -> assertThat(report.verdict()).isEqualTo(Verdict.UNDECIDED))
                .satisfies(report -> assertThat(report.isLinearizable()).isFalse())
                .satisfies(report -> assertThat(report.undecidedKeys()).hasSize(1));
        assertThat(new LinearizabilityChecker().check(invalidHistory).verdict()).isEqualTo(Verdict.NOT_LINEARIZABLE);
    }
}
