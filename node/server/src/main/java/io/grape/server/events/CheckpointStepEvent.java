package io.grape.server.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** JFR event for a completed step of a checkpoint or snapshot installation. */
@Name("io.grape.CheckpointStep")
@Label("Checkpoint step")
@Category("Grape")
@Description("A step of a checkpoint or snapshot installation completed")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // JFR reads the fields.
final class CheckpointStepEvent extends Event {
    @Label("Group")
    private final int group;

    @Label("Step")
    private final String step;

    private CheckpointStepEvent(int group, String step) {
        this.group = group;
        this.step = step;
    }

    /** Commits the event on the thread that performed the step. */
    static void record(int group, String step) {
        new CheckpointStepEvent(group, step).commit();
    }
}
