package io.grape.server.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** JFR event for a slow journal sync, which delays all pending writes. */
@Name("io.grape.SlowSync")
@Label("Slow journal sync")
@Category("Grape")
@Description("A journal sync took at least 20 ms")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // JFR reads the fields.
final class SlowSyncEvent extends Event {
    @Label("Latency")
    @Timespan(Timespan.NANOSECONDS)
    private final long latency;

    private SlowSyncEvent(long latency) {
        this.latency = latency;
    }

    /** Commits the event. Called on the journal sync thread. */
    static void record(long durationNs) {
        new SlowSyncEvent(durationNs).commit();
    }
}
