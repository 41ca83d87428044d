package io.grape.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestPoolTest {
    private final RequestPool pool = new RequestPool(130);

    @Test
    void iterationVisitsOnlyInFlightSlotsAndToleratesCompletion() {
        for (int index : new int[] {129, 0, 63, 64, 70}) {
            pool.markInFlight(pool.get(index));
        }
        pool.markCompleted(pool.get(70));

        List<Integer> visited = new ArrayList<>();
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            visited.add(slot.index());
            pool.markCompleted(slot);
        }

        assertThat(visited).containsExactly(0, 63, 64, 129);
        assertThat(pool.firstInFlight()).isNull();
    }
}
