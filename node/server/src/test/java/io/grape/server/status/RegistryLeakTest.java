package io.grape.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.ref.WeakReference;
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
        Wait.until("the registry is garbage collected", () -> {
            System.gc();
            return registry.get() == null;
        });
    }
}
