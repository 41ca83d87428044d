package io.grape.server.metrics;

import io.grape.server.metrics.LatencyCollector.LabelledRecorder;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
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
    private final List<MetricDescriptor> descriptors = new ArrayList<>();

    /**
     * Describes a metric for the generated reference documentation.
     *
     * @param name exported metric name
     * @param type counter, gauge, histogram or info
     * @param labels label names
     * @param help help text
     */
    public record MetricDescriptor(String name, String type, List<String> labels, String help) {}

    /** Receives labelled values during a scrape. */
    @FunctionalInterface
    interface Sink {
        void put(String label, double value);
    }

    /** @param registry the registry to add metrics to */
    public MetricRegistrar(PrometheusRegistry registry) {
        this.registry = registry;
    }

    /** Returns the metrics in registration order. */
    List<MetricDescriptor> descriptors() {
        return List.copyOf(descriptors);
    }

    void counter(String name, String help, LongSupplier value) {
        descriptors.add(new MetricDescriptor(name, "counter", List.of(), help));
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call((double) value.getAsLong()))
                .register(registry);
    }

    void labelledCounter(String name, String help, String label, Consumer<Sink> values) {
        descriptors.add(new MetricDescriptor(name, "counter", List.of(label), help));
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(label)
                .callback(callback -> values.accept((labelValue, value) -> callback.call(value, labelValue)))
                .register(registry);
    }

    void gauge(String name, String help, DoubleSupplier value) {
        descriptors.add(new MetricDescriptor(name, "gauge", List.of(), help));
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
        descriptors.add(new MetricDescriptor(name, "gauge", List.of(label), help));
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(label)
                .callback(callback -> values.accept((labelValue, value) -> callback.call(value, labelValue)))
                .register(registry);
    }

    void latencyHistogram(String name, String help, List<String> labels, Supplier<List<LabelledRecorder>> recorders) {
        descriptors.add(new MetricDescriptor(name, "histogram", labels, help));
        registry.register(new LatencyCollector(name, help, recorders));
    }

    /** Registers a metric whose snapshot is created from its help text at each scrape. */
    void family(MetricDescriptor descriptor, Function<String, MetricSnapshot> snapshot) {
        descriptors.add(descriptor);
        registry.register(() -> snapshot.apply(descriptor.help()));
    }

    void info(String name, String help, List<String> labels, String... values) {
        descriptors.add(new MetricDescriptor(name, "info", labels, help));
        Info.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .register(registry)
                .setLabelValues(values);
    }
}
