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

class DriverErrorsTest {
    private final Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
    private final CachedNanoClock clock = new CachedNanoClock();
    private final DriverErrors errors = new DriverErrors(new SubstituteLogger("test", lines, false), clock);

    @Test
    void theSameErrorIsSaidAtOnceAndThenWithItsCount() {
        for (int i = 0; i <= 2_000; i++) {
            errors.onError(new AeronEvent("no route"));
            clock.advance(DriverErrors.QUIET_NS / 1_000);
        }

        assertThat(lines).extracting(line -> line.getArgumentArray()[1]).containsExactly(1L, 1_000L, 1_000L);
    }

    @Test
    void anotherErrorIsNotHeldBack() {
        errors.onError(new AeronEvent("no route"));
        errors.onError(new IllegalStateException());

        assertThat(lines).extracting(SubstituteLoggingEvent::getLevel).containsExactly(Level.WARN, Level.ERROR);
    }

    @Test
    void theOldestOfManyTextsIsForgotten() {
        for (int host = 0; host <= DriverErrors.MOST_TEXTS; host++) {
            errors.onError(new AeronEvent("no route to " + host));
        }
        lines.clear();

        errors.onError(new AeronEvent("no route to 1"));
        errors.onError(new AeronEvent("no route to 0"));

        assertThat(lines).extracting(line -> line.getArgumentArray()[0]).containsExactly("WARN - no route to 0");
    }
}
