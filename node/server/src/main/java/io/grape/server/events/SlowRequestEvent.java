package io.grape.server.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** JFR event for a request with high server-side latency. */
@Name("io.grape.SlowRequest")
@Label("Slow request")
@Category("Grape")
@Description("A request took at least 100 ms from arrival to response")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // JFR reads the fields.
final class SlowRequestEvent extends Event {
    @Label("Kind")
    @Description("search, get, upsert, delete or collection")
    private final String kind;

    @Label("Rejected")
    private final boolean rejected;

    @Label("Latency")
    @Timespan(Timespan.NANOSECONDS)
    private final long latency;

    private SlowRequestEvent(String kind, boolean rejected, long latency) {
        this.kind = kind;
        this.rejected = rejected;
        this.latency = latency;
    }

    /** Commits the event on the thread that sent the response. */
    static void record(String kind, boolean rejected, long durationNs) {
        new SlowRequestEvent(kind, rejected, durationNs).commit();
    }
}
