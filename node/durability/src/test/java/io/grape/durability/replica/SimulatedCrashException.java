package io.grape.durability.replica;

import io.grape.durability.checkpoint.CheckpointStep;

/** Thrown to simulate a process crash at a checkpoint step. */
public final class SimulatedCrashException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SimulatedCrashException(CheckpointStep step) {
        super(step.name());
    }
}
