package io.grape.server.metrics;

import io.grape.server.metrics.LatencyFamily.Labelled;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Registers Prometheus metrics whose values are read through callbacks at scrape time. Used during node startup; not
 * thread-safe.
 */
public final class Registrar {
    private final PrometheusRegistry registry;
    private final List<Described> described = new ArrayList<>();

    /**
     * Describes a metric for the generated reference documentation.
     *
     * @param name exported metric name
     * @param type counter, gauge, histogram or info
     * @param labels label names
     * @param help help text
     */
    public record Described(String name, String type, List<String> labels, String help) {}

    /** Receives labelled values during a scrape. */
    @FunctionalInterface
    interface Sink {
        void put(String label, double value);
    }

    /** @param registry the registry to add metrics to */
    public Registrar(PrometheusRegistry registry) {
        this.registry = registry;
    }

    /** Returns the metrics in registration order. */
    List<Described> described() {
        return List.copyOf(described);
    }

    void counter(String name, String help, LongSupplier value) {
        described.add(new Described(name, "counter", List.of(), help));
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call((double) value.getAsLong()))
                .register(registry);
    }

    void counters(String name, String help, String label, Consumer<Sink> values) {
        described.add(new Described(name, "counter", List.of(label), help));
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(label)
                .callback(callback -> values.accept((of, value) -> callback.call(value, of)))
                .register(registry);
    }

    void gauge(String name, String help, DoubleSupplier value) {
        described.add(new Described(name, "gauge", List.of(), help));
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(value.getAsDouble()))
                .register(registry);
    }

    /** Registers a gauge with an integer value. */
    void level(String name, String help, LongSupplier value) {
        gauge(name, help, () -> (double) value.getAsLong());
    }

    void gauges(String name, String help, String label, Consumer<Sink> values) {
        described.add(new Described(name, "gauge", List.of(label), help));
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(label)
                .callback(callback -> values.accept((of, value) -> callback.call(value, of)))
                .register(registry);
    }

    void latencies(String name, String help, List<String> labels, Supplier<List<Labelled>> recorders) {
        described.add(new Described(name, "histogram", labels, help));
        registry.register(new LatencyFamily(name, help, recorders));
    }

    void info(String name, String help, List<String> labels, String... values) {
        described.add(new Described(name, "info", labels, help));
        Info.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .register(registry)
                .setLabelValues(values);
    }
}
