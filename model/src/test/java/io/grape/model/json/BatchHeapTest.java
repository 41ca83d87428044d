package io.grape.model.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.math.BigInteger;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BatchHeapTest {
    private static long estimate(Update update) {
        return BatchHeap.estimate(UpdateBatches.encode(update), Long.MAX_VALUE);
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

    @Test
    void hugeNumberIsRejectedWithoutBeingPrinted() {
        byte[] body = Trees.toCbor(Trees.object().put("by", BigInteger.ONE.shiftLeft(32_000_000)));

        assertThatThrownBy(() -> BatchHeap.estimate(body, Long.MAX_VALUE)).isInstanceOf(ModelException.class);
    }
}
