package io.grape.server.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.prometheus.metrics.config.PrometheusProperties;
import io.prometheus.metrics.exporter.httpserver.MetricsHandler;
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
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * {@code /metrics}: the node's own, and the JVM's, {@code jvm_*} and {@code process_*}, as the official library names them.
 *
 * <p>The JVM's are added when the page is first asked for. Their management beans cost a tenth of a second of a start, which the
 * first search would wait for. They read what the JVM itself has counted since it began; only {@code
 * jvm_memory_pool_allocated_bytes_total} begins with the first request. Threads: those of the server.
 */
final class MetricsPage implements HttpHandler {
    private final PrometheusRegistry registry;
    private @Nullable MetricsHandler handler;

    MetricsPage(PrometheusRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        handler().handle(exchange);
    }

    synchronized MetricsHandler handler() {
        MetricsHandler made = handler;
        if (made == null) {
            registerJvm();
            made = new MetricsHandler(PrometheusProperties.get(), registry);
            handler = made;
        }
        return made;
    }

    /** One by one: {@code JvmMetrics} keeps every registry that it was given for good, and with it everything of a closed node. */
    private void registerJvm() {
        JvmThreadsMetrics.builder().register(withoutDeadlocks());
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

    /** To look for deadlocks the JVM stops every thread, twice for each reading of the page. */
    private PrometheusRegistry withoutDeadlocks() {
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
