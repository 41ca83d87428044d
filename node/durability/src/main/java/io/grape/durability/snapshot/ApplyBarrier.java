package io.grape.durability.snapshot;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the apply thread during snapshot installation and passes it the new state, or stops it permanently.
 *
 * <p>The pipeline thread resets the log, and no entry may be read while it does. A snapshot can therefore be
 * installed only after the apply thread has acknowledged the pause. The threads communicate through volatile fields.
 */
public final class ApplyBarrier {
    private static final int MAX_PAUSE_POLLS = 30_000;
    private static final long POLL_INTERVAL_NS = 1_000_000;

    private volatile boolean pauseRequested;
    private volatile boolean paused;
    private volatile boolean started;
    private volatile boolean stopRequested;
    private volatile boolean stopped;
    private volatile boolean logReleased;
    private volatile @Nullable PreparedState pendingState;

    /** Requests that the apply thread pause between entries. */
    void requestPause() {
        // Discard any earlier acknowledgement, because the apply thread may already have resumed.
        paused = false;
        pauseRequested = true;
    }

    /** Waits about 30 seconds at most, or until cancelled, and returns whether the apply thread has paused. */
    boolean awaitPause(BooleanSupplier isCancelled) {
        for (int i = 0; i < MAX_PAUSE_POLLS && !paused && !isCancelled.getAsBoolean(); i++) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
        return paused;
    }

    /** Resumes the apply thread with a new state, and closes any earlier state that it has not taken. */
    void resume(PreparedState state) {
        PreparedState superseded = pendingState;
        if (superseded != null) {
            superseded.close();
        }
        pendingState = state;
        pauseRequested = false;
    }

    /** Resumes the apply thread with its current state. */
    void resume() {
        pauseRequested = false;
    }

    /** Returns whether a pause is requested, and acknowledges it if so. Apply thread only. */
    public boolean shouldPause() {
        if (pauseRequested) {
            paused = true;
            return true;
        }
        paused = false;
        return false;
    }

    /** Removes and returns the pending state, or null if there is none. Called by the apply thread when it resumes. */
    public @Nullable PreparedState takePendingState() {
        PreparedState state = pendingState;
        if (state != null) {
            pendingState = null;
        }
        return state;
    }

    /** Records that the apply thread has started the replica's agent. */
    public void markStarted() {
        started = true;
    }

    /** Returns whether {@link #markStarted} has been called. */
    public boolean isStarted() {
        return started;
    }

    /** Requests that the apply thread discard the stores and never use the replica again. */
    public void requestStop() {
        stopRequested = true;
    }

    /** Returns whether {@link #requestStop} has been called. */
    public boolean isStopRequested() {
        return stopRequested;
    }

    /** Records that the apply thread has discarded the stores. */
    public void acknowledgeStop() {
        stopped = true;
    }

    /** Returns whether {@link #acknowledgeStop} has been called. */
    public boolean isStopped() {
        return stopped;
    }

    /** Records that the apply thread reads no further entries, because the replica is quarantined. */
    public void releaseLog() {
        logReleased = true;
    }

    boolean isLogReleased() {
        return logReleased;
    }
}
