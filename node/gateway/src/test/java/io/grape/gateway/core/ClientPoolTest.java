package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.gateway.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ClientPoolTest {
    @Test
    void furtherKeyWaitsAndIsNotOvertaken() throws InterruptedException {
        try (ClientPool pool = new ClientPool(TestCluster.shared().host(0), 1, Duration.ofMinutes(1))) {
            List<String> served = new CopyOnWriteArrayList<>();
            List<Thread> threads = new ArrayList<>();
            try (ClientPool.Lease _ = pool.acquire("a")) {
                for (String key : List.of("b", "a")) {
                    Thread thread = Thread.ofPlatform().start(() -> {
                        try (ClientPool.Lease _ = pool.acquire(key)) {
                            served.add(key);
                        }
                    });
                    threads.add(thread);
                    while (thread.getState() == Thread.State.RUNNABLE) {
                        Thread.yield();
                    }
                }
            }
            for (Thread thread : threads) {
                thread.join();
            }
            assertThat(served).containsExactly("b", "a");
        }
    }

    @Test
    void onlyAnIdleClientMakesRoomForAnotherKey() {
        try (ClientPool pool = new ClientPool(TestCluster.shared().host(0), 1, Duration.ZERO)) {
            GrapeClient first;
            try (ClientPool.Lease lease = pool.acquire("a")) {
                first = lease.operations().client();
                try (ClientPool.Lease again = pool.acquire("a")) {
                    assertThat(again.operations().client()).isSameAs(first);
                }
                assertThatThrownBy(() -> pool.acquire("b")).hasMessageContaining("which is the limit");
            }
            assertThat(first.isClosed()).isFalse();
            pool.acquire("b").close();
            assertThat(first.isClosed()).isTrue();
        }
    }
}
