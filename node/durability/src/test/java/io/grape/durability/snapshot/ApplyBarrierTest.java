package io.grape.durability.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.store.storage.CollectionStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Covers cancellation, and a second snapshot that becomes ready before the apply thread has resumed from the first. */
class ApplyBarrierTest {
    private final List<String> closed = new ArrayList<>();
    private final ApplyBarrier barrier = new ApplyBarrier();

    private PreparedState snapshot(long index) {
        CollectionStore store = (CollectionStore) Proxy.newProxyInstance(
                CollectionStore.class.getClassLoader(),
                new Class<?>[] {CollectionStore.class},
                (proxy, method, arguments) -> {
                    closed.add(index + " " + method.getName());
                    return null;
                });
        CheckpointManifest manifest = new CheckpointManifest(1, index, 1, new byte[0], new byte[0], List.of());
        return new PreparedState(manifest, Map.of(1, store));
    }

    private void install(PreparedState state) {
        barrier.requestPause();
        assertThat(barrier.shouldPause()).isTrue();
        assertThat(barrier.awaitPause(() -> true)).isTrue();
        barrier.resume(state);
    }

    @Test
    void cancellationEndsTheWaitForAPause() {
        AtomicInteger polls = new AtomicInteger();
        barrier.requestPause();
        assertThat(barrier.awaitPause(() -> polls.incrementAndGet() >= 3)).isFalse();
        assertThat(polls).hasValue(3);
    }

    @Test
    void eachPauseRequestNeedsNewAcknowledgement() {
        install(snapshot(10));
        barrier.requestPause();
        assertThat(barrier.awaitPause(() -> true)).isFalse();
        assertThat(barrier.shouldPause()).isTrue();
        assertThat(barrier.awaitPause(() -> true)).isTrue();
    }

    @Test
    void supersededSnapshotIsDiscarded() {
        install(snapshot(10));
        PreparedState second = snapshot(20);
        install(second);
        assertThat(closed).containsExactly("10 discard");
        assertThat(barrier.shouldPause()).isFalse();
        assertThat(barrier.takePendingState()).isSameAs(second);
    }
}
