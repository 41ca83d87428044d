package io.grape.simulation.linearizability.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class HistoryTextTest {

    private static HistoryRecorder sampleRecorder() {
        HistoryRecorder recorder = new HistoryRecorder(1);
        int write = recorder.upsert(7, 0, 42, 99, Call.ANY_VERSION, 10);
        int delete = recorder.delete(8, 255, -1, Call.ABSENT_VERSION, 11);
        recorder.upsert(8, 0, 42, -5, 17, 12);
        recorder.written(write, 5, Outcome.NOT_REPORTED, 12);
        recorder.mismatch(delete, Call.ABSENT_VERSION, 13);
        recorder.found(recorder.read(9, 0, 42, 14), 5, 99, Outcome.NOT_REPORTED, 15);
        recorder.missing(recorder.readAt(9, 0, 42, 4, 16), 4, 17);
        recorder.failed(recorder.delete(9, 0, 43, Call.ANY_VERSION, 18), 19);
        return recorder;
    }

    @Test
    void recordedCallsAndOutcomesAreDescribed() {
        assertThat(sampleRecorder().history(History.Positions.AT_LEAST).operations())
                .map(each -> HistoryWriter.describe(each.call()) + " -> " + HistoryWriter.describe(each.outcome()))
                .containsExactly(
                        "upsert 99 if any -> written 5 changed -",
                        "delete if absent -> mismatch absent",
                        "upsert -5 if 17 -> unknown",
                        "read -> found 5 value 99 position -",
                        "read-at 4 -> missing position 4",
                        "delete if any -> failed");
    }

    @Test
    void rejectsDuplicateEarlyAndMismatchedResponses() {
        HistoryRecorder recorder = new HistoryRecorder(1);
        int read = recorder.read(1, 0, 1, 10);
        recorder.missing(read, 3, 9);
        assertThatThrownBy(() -> recorder.missing(read, 3, 11)).hasMessageContaining("already completed");
        assertThatThrownBy(() -> recorder.history(History.Positions.EXACT)).hasMessageContaining("before its call");
        recorder.clear();
        recorder.found(recorder.upsert(1, 0, 1, 5, Call.ANY_VERSION, 1), 1, 1, 1, 2);
        assertThatThrownBy(() -> recorder.history(History.Positions.EXACT)).hasMessageContaining("cannot have outcome");
    }

    @Test
    void mergeAssignsUniqueOperationIds() {
        History merged = HistoryRecorder.merge(History.Positions.EXACT, sampleRecorder(), sampleRecorder());
        assertThat(merged.operations()).hasSize(12).extracting(Operation::id).doesNotHaveDuplicates();
        assertThat(merged.operations().get(6).key()).isEqualTo(new PointKey(0, 42));
    }
}
