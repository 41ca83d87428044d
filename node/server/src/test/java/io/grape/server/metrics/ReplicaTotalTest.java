package io.grape.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ReplicaTotalTest {
    @Test
    void removedReplicaCountsOnceWithItsFinalValue() {
        AtomicLong kept = new AtomicLong(1);
        AtomicLong removed = new AtomicLong(10);
        var replicas = new AtomicReference<>(List.of(kept, removed));
        var total = new ReplicaTotal<>(replicas::get, AtomicLong::get);
        assertThat(total.getAsLong()).isEqualTo(11);

        removed.set(20);
        replicas.set(List.of(kept, new AtomicLong(100)));
        assertThat(total.getAsLong()).isEqualTo(121);

        replicas.set(List.of(kept));
        assertThat(total.getAsLong()).isEqualTo(121);
    }
}
