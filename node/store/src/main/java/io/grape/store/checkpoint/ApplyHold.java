package io.grape.store.checkpoint;

import org.jspecify.annotations.Nullable;

/**
 * Pauses the apply thread during snapshot installation and passes it the new state.
 *
 * <p>The pipeline thread resets the log, and no entry may be read while it does. A snapshot can therefore be
 * installed only after the apply thread has acknowledged the pause. The threads communicate through volatile fields.
 */
final class ApplyHold {
    private volatile boolean wanted;
    private volatile boolean held;
    private volatile @Nullable PreparedState handover;

    /** Requests that the apply thread pause between entries. */
    void request() {
        // Discard any earlier acknowledgement, because the apply thread may already have resumed.
        held = false;
        wanted = true;
    }

    /** Returns whether the apply thread has acknowledged the pause. */
    boolean isHeld() {
        return held;
    }

    /** Resumes the apply thread with a new state, and closes any earlier state that it has not taken. */
    void release(PreparedState state) {
        PreparedState untaken = handover;
        if (untaken != null) {
            untaken.close();
        }
        handover = state;
        wanted = false;
    }

    /** Resumes the apply thread with its current state. */
    void release() {
        wanted = false;
    }

    /** Returns whether a pause is requested, and acknowledges it if so. Apply thread only. */
    boolean mustHold() {
        if (wanted) {
            held = true;
            return true;
        }
        held = false;
        return false;
    }

    /** Removes and returns the pending state, or null if there is none. Called by the apply thread when it resumes. */
    @Nullable
    PreparedState take() {
        PreparedState state = handover;
        if (state != null) {
            handover = null;
        }
        return state;
    }
}
