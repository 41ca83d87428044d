package io.grape.platform;

import org.jspecify.annotations.Nullable;

/** A constant that declares one of the {@link Counters} together with its metric, like Aeron's {@code SystemCounterDescriptor}. */
public interface CounterDescriptor {
    /** The name and help text of a metric. */
    record Label(String name, String help) {
        /** Returns whether the value only grows. By the convention of Prometheus, the name says so. */
        public boolean isCumulative() {
            return name.endsWith("_total");
        }
    }

    /** Returns the metric that has the counter's value, or null if it is not exported as it is. */
    @Nullable
    Label label();
}
