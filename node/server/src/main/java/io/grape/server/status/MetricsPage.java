package io.grape.server.status;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmCompilationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryPoolAllocationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmNativeMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Renders {@code /metrics}: Grape's metrics and the Prometheus client's standard {@code jvm_*} and {@code process_*}
 * metrics.
 *
 * <p>JVM metrics are registered on the first scrape, because loading their management beans would add about 100 ms to
 * startup. They still count from JVM start, except for {@code jvm_memory_pool_allocated_bytes_total}. Thread-safe.
 */
final class MetricsPage {
    static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private final PrometheusRegistry registry;
    private boolean hasJvmMetrics;

    MetricsPage(PrometheusRegistry registry) {
        this.registry = registry;
    }

    synchronized String render() {
        if (!hasJvmMetrics) {
            registerJvm();
            hasJvmMetrics = true;
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, registry.scrape());
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    /** Avoids {@code JvmMetrics}, which retains every registry forever and would leak closed nodes. */
    private void registerJvm() {
        JvmThreadsMetrics.builder().register(withoutDeadlockMetrics());
        JvmBufferPoolMetrics.builder().register(registry);
        JvmClassLoadingMetrics.builder().register(registry);
        JvmCompilationMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmMemoryPoolAllocationMetrics.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmNativeMemoryMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        ProcessMetrics.builder().register(registry);
    }

    /** Filters out the deadlock metrics, which require two stop-the-world pauses per scrape. */
    private PrometheusRegistry withoutDeadlockMetrics() {
        return new PrometheusRegistry() {
            @Override
            public void register(Collector collector) {
                MetricFamilyDescriptor family = collector.getMetricFamilyDescriptor();
                if (family == null || !family.getPrometheusName().startsWith("jvm_threads_deadlocked")) {
                    registry.register(collector);
                }
            }
        };
    }
}
