package io.grape.server.metrics;

import io.grape.platform.CounterDescriptor;
import io.grape.platform.Counters;
import io.grape.server.metrics.LatencyCollector.LabelledRecorder;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.MetricType;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Registers Prometheus metrics whose values are read through callbacks at scrape time. Used during node startup; not
 * thread-safe.
 */
public final class MetricRegistrar {
    private final PrometheusRegistry registry;

    /** Receives labelled values during a scrape. */
    @FunctionalInterface
    interface Sink {
        void put(String label, double value);
    }

    /** @param registry the registry to add metrics to */
    public MetricRegistrar(PrometheusRegistry registry) {
        this.registry = registry;
    }

    void counter(String name, String help, LongSupplier value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call((double) value.getAsLong()))
                .register(registry);
    }

    /** Registers each counter that has a label. Their values must only grow. */
    <C extends Enum<C> & CounterDescriptor> void counters(C[] declared, Counters<C> values) {
        for (C counter : declared) {
            CounterDescriptor.Label label = counter.label();
            if (label != null) {
                counter(label.name(), label.help(), () -> values.get(counter));
            }
        }
    }

    void labelledCounter(String name, String help, String label, Consumer<Sink> values) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(label)
                .callback(callback -> values.accept((labelValue, value) -> callback.call(value, labelValue)))
                .register(registry);
    }

    void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(value.getAsDouble()))
                .register(registry);
    }

    /** Registers a gauge with an integer value. */
    void longGauge(String name, String help, LongSupplier value) {
        gauge(name, help, () -> (double) value.getAsLong());
    }

    void labelledGauge(String name, String help, String label, Consumer<Sink> values) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(label)
                .callback(callback -> values.accept((labelValue, value) -> callback.call(value, labelValue)))
                .register(registry);
    }

    void latencyHistogram(String name, String help, List<String> labels, Supplier<List<LabelledRecorder>> recorders) {
        family(MetricType.HISTOGRAM, name, help, labels, new LatencyCollector(recorders)::collect);
    }

    /** Registers a metric whose snapshot is created at each scrape. */
    void family(
            MetricType type,
            String name,
            String help,
            List<String> labels,
            Function<MetricMetadata, MetricSnapshot> snapshot) {
        var metadata = new MetricMetadata(name, help);
        registry.register(new Collector() {
            @Override
            public MetricFamilyDescriptor getMetricFamilyDescriptor() {
                return MetricFamilyDescriptor.of(type, metadata, labels);
            }

            @Override
            public MetricSnapshot collect() {
                return snapshot.apply(metadata);
            }
        });
    }

    void info(String name, String help, List<String> labels, String... values) {
        Info.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .register(registry)
                .setLabelValues(values);
    }
}
