package io.grape.server.events;

import java.util.concurrent.TimeUnit;
import jdk.jfr.FlightRecorder;

/**
 * Tells Java Flight Recorder what happened, if anybody ever began a recording in this process.
 *
 * <p>Otherwise no event class is loaded: the first of them makes the JVM read what it knows of all events, which holds up the thread on which
 * it happens for some 60 ms, and with it the first clients of a node. Any thread.
 */
public final class Events {
    /** Requests that take at least so long are worth an event. */
    public static final long SLOW_REQUEST_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Forces that take at least so long are told. */
    static final long SLOW_FORCE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private Events() {}

    /** A group has another leader as seen here, none, or another term. */
    public static void leadership(int group, long term, int leader, boolean here) {
        if (FlightRecorder.isInitialized()) {
            LeadershipEvent.record(group, term, leader, here);
        }
    }

    /** The journal was forced; only a slow force is told. */
    public static void force(long durationNs) {
        if (durationNs >= SLOW_FORCE_NS && FlightRecorder.isInitialized()) {
            SlowForceEvent.record(durationNs);
        }
    }

    /** A request took long. */
    public static void slowRequest(String kind, boolean refused, long durationNs) {
        if (FlightRecorder.isInitialized()) {
            SlowRequestEvent.record(kind, refused, durationNs);
        }
    }

    /** A checkpoint was taken, or a snapshot installed, as far as one step of it. */
    public static void checkpointStep(int group, String step) {
        if (FlightRecorder.isInitialized()) {
            CheckpointStepEvent.record(group, step);
        }
    }
}
