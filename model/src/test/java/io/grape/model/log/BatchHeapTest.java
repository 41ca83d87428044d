package io.grape.model.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Point;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BatchHeapTest {
    private static long estimate(Update update) {
        byte[] body = UpdateBatches.encode(List.of(update));
        return BatchHeap.estimate(body, 0, body.length, Long.MAX_VALUE);
    }

    @Test
    void estimateFollowsTheObjectsInsteadOfTheBytes() {
        assertThat(estimate(Update.upsert(Point.of(1).vector("payload", new float[1_000]))))
                .isLessThan(16_000);
        assertThat(estimate(Update.setPayload(Selector.ids(-1), Map.of("a", Collections.nCopies(1_000, Map.of())))))
                .isGreaterThan(80_000);
        assertThat(estimate(Update.deletePayload(Selector.ids(1), "a" + ".a".repeat(63))))
                .isGreaterThan(4_000);
    }
}
