package io.grape.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.testing.Wait;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RegistryLeakTest {
    /** A leaked registry would retain the node's ring buffers and counters through its collectors. */
    private static WeakReference<PrometheusRegistry> newScrapedRegistry() {
        PrometheusRegistry registry = new PrometheusRegistry();
        assertThat(new MetricsPage(registry).render()).contains("jvm_");
        assertThat(registry.scrape().size()).isGreaterThan(10);
        return new WeakReference<>(registry);
    }

    @Test
    void unreferencedRegistryIsGarbageCollected() {
        WeakReference<PrometheusRegistry> registry = newScrapedRegistry();
        Wait.until("the registry is garbage collected", Duration.ofSeconds(30), () -> {
            System.gc();
            return registry.get() == null;
        });
    }
}
