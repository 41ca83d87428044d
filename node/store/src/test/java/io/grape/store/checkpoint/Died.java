package io.grape.store.checkpoint;

/** What a step's listener throws to end a process there. */
final class Died extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Died(CheckpointStep step) {
        super(step.name());
    }
}
