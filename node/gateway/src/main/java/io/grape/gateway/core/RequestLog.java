package io.grape.gateway.core;

import io.grape.platform.RateLimiter;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Reports every request to the node's metrics, and logs slow and failed ones at a limited rate. Thread-safe. */
@SuppressWarnings("EnumOrdinal") // indexes a private array
public final class RequestLog {
    private static final Logger LOG = LoggerFactory.getLogger(RequestLog.class);
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_VALUE_CHARS = 200;

    /** How a request ended. Each has its own limit, so that a flood of bad requests hides no failure of the node. */
    public enum Outcome {
        SUCCEEDED,
        REJECTED,
        FAILED;

        /** Classifies a response. */
        public static Outcome ofHttpStatus(int status) {
            if (status < 400) {
                return SUCCEEDED;
            }
            return status >= 500 || status == 408 ? FAILED : REJECTED;
        }
    }

    private final Host host;
    private final RateLimiter[] lines = new RateLimiter[Outcome.values().length];
    private final AtomicLong suppressed = new AtomicLong();

    RequestLog(Host host) {
        this.host = host;
        Arrays.setAll(lines, _ -> new RateLimiter(5, TimeUnit.SECONDS.toNanos(20)));
    }

    /** Starts to observe a request, given a function that returns its header of a name. */
    public Observation start(String protocol, Function<String, @Nullable String> headers) {
        return new Observation(protocol, headers.apply("x-request-id"), headers.apply("traceparent"));
    }

    /** Keeps a client's text from forging a line or a field. */
    private static String field(String name, @Nullable String value) {
        if (value == null || value.isEmpty()) {
            return "";
        }
        String shortened = value.substring(0, Math.min(value.length(), MAX_VALUE_CHARS));
        String safe = shortened.replace('"', '\'').replaceAll("[^ -~]|\\\\", "?");
        return " " + name + "=" + (safe.contains(" ") || safe.contains("=") ? '"' + safe + '"' : safe);
    }

    /** One request. Thread-safe. */
    public final class Observation {
        private final long startNs = System.nanoTime();
        private final String protocol;
        private final @Nullable String requestId;
        private final @Nullable String traceparent;
        private String route = "unknown";
        private String collection = "";
        private @Nullable String error;
        private boolean isFinished;

        private Observation(String protocol, @Nullable String requestId, @Nullable String traceparent) {
            this.protocol = protocol;
            this.requestId = requestId;
            this.traceparent = traceparent;
        }

        /** Sets the route, which must come from a fixed table. */
        public synchronized void setRoute(String value) {
            route = value;
        }

        /** Sets the name or alias that an authorized request gives, which need not exist. */
        public synchronized void setCollection(String value) {
            collection = value;
        }

        /** Sets the message. That of a rejection is not logged, because it may quote the request's data. */
        public synchronized void setError(@Nullable String message) {
            error = message;
        }

        /** Records the request, unless that has been done. */
        public synchronized void finish(String status, Outcome outcome) {
            if (isFinished) {
                return;
            }
            isFinished = true;
            long nowNs = System.nanoTime();
            host.onRequest(protocol, route, status, collection, nowNs - startNs);
            // A starting node fails its probes as a matter of course.
            boolean isProbe = route.equals("GET /readyz") || route.equals("GET /startupz");
            if (isProbe || (outcome == Outcome.SUCCEEDED && nowNs - startNs < SLOW_NS)) {
                return;
            }
            if (!lines[outcome.ordinal()].tryAcquire(1, nowNs)) {
                suppressed.incrementAndGet();
                return;
            }
            LOG.atLevel(outcome == Outcome.FAILED ? Level.WARN : Level.INFO)
                    .log((outcome == Outcome.SUCCEEDED ? "Slow" : "Failed") + " request: protocol=" + protocol
                            + field("route", route) + field("collection", collection) + " status=" + status
                            + " totalMs=" + TimeUnit.NANOSECONDS.toMillis(nowNs - startNs)
                            + field("x-request-id", requestId) + field("traceparent", traceparent)
                            + field("error", outcome == Outcome.FAILED ? error : null)
                            + " suppressed=" + suppressed.getAndSet(0));
        }
    }
}
