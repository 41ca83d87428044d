package io.grape.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AtomicHistoryTest {
    private final AtomicHistory history = new AtomicHistory(null, 0);

    private static Hit hit(long id, String member, long value) {
        return new Hit(PointId.of(id), 1, 0, Payloads.of(Map.of(member, value)), Map.of(), null);
    }

    private static List<Hit> state(long revision, long debits, long credits) {
        List<Hit> hits = new ArrayList<>();
        hits.add(hit(AtomicHistory.SOURCE, AtomicHistory.BALANCE, -debits));
        hits.add(hit(AtomicHistory.TARGET, AtomicHistory.BALANCE, credits));
        AtomicHistory.chunksOf(revision).keySet().forEach(id -> hits.add(hit(id, AtomicHistory.REVISION, revision)));
        return hits;
    }

    private void assertViolation(List<Hit> hits, String symptom) {
        assertThatThrownBy(() -> history.beginRead(true).accept(hits)).hasMessageContaining(symptom);
    }

    @Test
    void concurrentWritesMayBeAppliedInEitherOrder() {
        history.beginReplacement();
        history.beginReplacement().onApplied().run();
        history.beginTransfer(false);

        history.beginRead(true).accept(state(2, 0, 0));
        history.beginRead(true).accept(state(1, 1, 1));
        history.beginRead(false).accept(List.of());
        assertThat(history.verifiedReads()).isOne();
    }

    @Test
    void incompleteMixedOrReplacedDocumentIsAViolation() {
        history.beginReplacement().onApplied().run();
        history.beginReplacement().onApplied().run();
        List<Hit> hits = state(2, 0, 0);

        long removed = hits.removeLast().id().low();
        assertViolation(hits, "not one whole revision");
        hits.add(hit(removed, AtomicHistory.REVISION, 1));
        assertViolation(hits, "not one whole revision");
        assertViolation(state(1, 0, 0), "had replaced");
        assertViolation(state(0, 0, 0), "had replaced");
    }

    @Test
    void rejectedReplacementMustNeverBeRead() {
        history.beginReplacement().onRejected().run();
        assertViolation(state(1, 0, 0), "rejected, but read");

        AtomicHistory.Write second = history.beginReplacement();
        history.beginRead(true).accept(state(2, 0, 0));
        assertThatThrownBy(second.onRejected()::run).hasMessageContaining("read, but rejected");
    }

    @Test
    void halfLostOrRejectedTransferIsAViolation() {
        history.beginTransfer(false).onApplied().run();
        history.beginTransfer(true).onRejected().run();

        assertViolation(state(0, 2, 1), "half applied");
        assertViolation(state(0, 0, 0), "expected 1 to 1");
        assertViolation(state(0, 2, 2), "expected 1 to 1");
    }
}
