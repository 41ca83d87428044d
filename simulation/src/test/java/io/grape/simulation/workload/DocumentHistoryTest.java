package io.grape.simulation.workload;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.Point;
import io.grape.model.query.Hit;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DocumentHistoryTest {
    private final DocumentHistory history = new DocumentHistory(1);

    private DocumentHistory.Edit edit(int number) {
        return history.beginEdit(number, _ -> true, old -> old);
    }

    private void read(int... log) {
        Document document = Document.initial(1);
        for (int number : log) {
            document = document.withEdit(number);
        }
        Point point = document.toPoint();
        history.beginRead()
                .accept(Optional.of(new Hit(point.id(), log.length + 1L, 1, point.payload(), point.vectors(), null)));
    }

    @Test
    void editMayBeMissingOnlyUntilItIsAcknowledged() {
        DocumentHistory.Edit edit = edit(1);
        read();
        edit.onApplied();
        assertThatThrownBy(this::read).hasMessageContaining("were lost");
    }

    @Test
    void concurrentEditsKeepTheOrderThatWasFirstRead() {
        edit(1);
        edit(2);
        read(2, 1);
        assertThatThrownBy(() -> read(1, 2)).hasMessageContaining("conflicts");
    }

    @Test
    void editFollowsThoseAcknowledgedBeforeIt() {
        edit(1).onApplied();
        edit(2);
        assertThatThrownBy(() -> read(2, 1)).hasMessageContaining("must follow");
    }

    @Test
    void rejectedEditAndFailedConditionHaveNoEffect() {
        edit(1).onNoEffect();
        history.beginEdit(2, _ -> false, old -> old);
        DocumentHistory.Edit seen = edit(3);
        assertThatThrownBy(() -> read(1)).hasMessageContaining("must not have been applied");
        assertThatThrownBy(() -> read(2)).hasMessageContaining("must not have been applied");
        read(3);
        assertThatThrownBy(seen::onNoEffect).hasMessageContaining("no effect");
    }

    @Test
    void pointExistsFromInsertUntilDelete() {
        history.beginInsert();
        history.onInsertSettled(true);
        assertThatThrownBy(() -> history.beginRead().accept(Optional.empty())).hasMessageContaining("was lost");
        history.beginDelete();
        history.onDeleted();
        assertThatThrownBy(this::read).hasMessageContaining("after its deletion");
    }
}
