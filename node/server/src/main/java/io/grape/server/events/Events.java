package io.grape.server.events;

import io.grape.platform.QuietScope;
import java.util.concurrent.TimeUnit;
import jdk.jfr.FlightRecorder;

/**
 * Emits Java Flight Recorder events if JFR has been initialized in this process.
 *
 * <p>Otherwise no event class is loaded. Loading the first one makes the JVM read all event metadata, which stalls
 * the calling thread for about 60 ms. Thread-safe.
 */
public final class Events {
    /** Minimum duration of a journal sync that is reported as slow. */
    static final long SLOW_SYNC_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private Events() {}

    /** Records a change of a group's leader or term. */
    public static void leadership(int group, long term, int leader, boolean isLocal) {
        if (isRecorded()) {
            LeadershipEvent.record(group, term, leader, isLocal);
        }
    }

    /** Records a journal sync if it was slow. */
    public static void journalSync(long durationNs) {
        if (durationNs >= SLOW_SYNC_NS && isRecorded()) {
            SlowSyncEvent.record(durationNs);
        }
    }

    /** Records a slow request. */
    public static void slowRequest(String kind, boolean rejected, long durationNs) {
        if (isRecorded()) {
            SlowRequestEvent.record(kind, rejected, durationNs);
        }
    }

    /** Records a completed step of a checkpoint or snapshot installation. */
    public static void checkpointStep(int group, String step) {
        if (isRecorded()) {
            CheckpointStepEvent.record(group, step);
        }
    }

    private static boolean isRecorded() {
        return FlightRecorder.isInitialized() && !QuietScope.isActive();
    }
}
