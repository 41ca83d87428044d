package io.grape.server.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** A force of the journal took long, and every write waited for it. */
@Name("io.grape.SlowForce")
@Label("Slow force")
@Category("Grape")
@Description("A force of the journal took 20 ms or more")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // the recorder reads the fields
final class SlowForceEvent extends Event {
    @Label("Took")
    @Timespan(Timespan.NANOSECONDS)
    private final long took;

    private SlowForceEvent(long took) {
        this.took = took;
    }

    /** Records a slow force. Thread: the force agent's. */
    static void record(long durationNs) {
        new SlowForceEvent(durationNs).commit();
    }
}
