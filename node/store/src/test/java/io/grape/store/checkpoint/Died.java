package io.grape.store.checkpoint;

/** Thrown to simulate a process crash at a checkpoint step. */
final class Died extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Died(CheckpointStep step) {
        super(step.name());
    }
}
