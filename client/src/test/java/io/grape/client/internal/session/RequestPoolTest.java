package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ImportRowsEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RequestPoolTest {
    private final RequestPool pool = new RequestPool(130);

    @Test
    void slotDoesNotRetainImportedRows() throws InterruptedException {
        RequestPool single = new RequestPool(1);
        RequestSlot slot = Objects.requireNonNull(single.acquire(0));
        byte[] rows = new byte[MessageLimits.PART_BYTES];
        new ImportRowsEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .putRows(rows, 0, rows.length);
        single.release(slot);
        assertThat(slot.buffer().capacity()).isLessThan(rows.length);
    }

    @Test
    void iterationVisitsOnlyInFlightSlotsAndToleratesCompletion() {
        for (int index : new int[] {129, 0, 63, 64, 70}) {
            pool.markInFlight(pool.get(index));
        }
        pool.markCompleted(pool.get(70));

        List<Integer> visited = new ArrayList<>();
        for (RequestSlot slot = pool.firstInFlight(); slot != null; slot = pool.nextInFlight(slot)) {
            visited.add(slot.index);
            pool.markCompleted(slot);
        }

        assertThat(visited).containsExactly(0, 63, 64, 129);
        assertThat(pool.firstInFlight()).isNull();
    }

    @Test
    void requestsInSequenceGrowOnlyOneBuffer() throws InterruptedException {
        RequestPool slots = new RequestPool(130);
        RequestSlot[] all = new RequestSlot[slots.size()];
        assertThat(slots.tryAcquire(all, all.length)).isTrue();
        assertThat(all).doesNotHaveDuplicates();
        List.of(all).reversed().forEach(slots::release);

        for (int i = 0; i < all.length; i++) {
            RequestSlot slot = slots.acquire(0);
            assertThat(slot).isSameAs(all[0]);
            slots.release(slot);
        }
    }
}
