package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.exceptions.AeronEvent;
import java.util.ArrayDeque;
import java.util.Queue;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class ThrottledErrorHandlerTest {
    private final Queue<SubstituteLoggingEvent> logEvents = new ArrayDeque<>();
    private final CachedNanoClock clock = new CachedNanoClock();
    private final ThrottledErrorHandler handler =
            new ThrottledErrorHandler(new SubstituteLogger("test", logEvents, false), clock);

    @Test
    void logsFirstErrorImmediatelyAndAggregatesRepeats() {
        for (int i = 0; i <= 2_000; i++) {
            handler.onError(new AeronEvent("no route"));
            clock.advance(ThrottledErrorHandler.LOG_INTERVAL_NS / 1_000);
        }

        assertThat(logEvents).extracting(event -> event.getArgumentArray()[1]).containsExactly(1L, 1_000L, 1_000L);
    }

    @Test
    void doesNotSuppressDistinctErrors() {
        handler.onError(new AeronEvent("no route"));
        handler.onError(new IllegalStateException());

        assertThat(logEvents).extracting(SubstituteLoggingEvent::getLevel).containsExactly(Level.WARN, Level.ERROR);
    }

    @Test
    void evictsOldestErrorWhenFull() {
        for (int host = 0; host <= ThrottledErrorHandler.MAX_DISTINCT_ERRORS; host++) {
            handler.onError(new AeronEvent("no route to " + host));
        }
        logEvents.clear();

        handler.onError(new AeronEvent("no route to 1"));
        handler.onError(new AeronEvent("no route to 0"));

        assertThat(logEvents).extracting(event -> event.getArgumentArray()[0]).containsExactly("WARN - no route to 0");
    }
}
