package io.grape.store.checkpoint;

/** Thrown to simulate a process crash at a checkpoint step. */
final class SimulatedCrashException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SimulatedCrashException(CheckpointStep step) {
        super(step.name());
    }
}
