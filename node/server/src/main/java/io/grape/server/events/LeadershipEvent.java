package io.grape.server.events;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** JFR event for a locally observed change of a group's leader or term. */
@Name("io.grape.Leadership")
@Label("Leadership")
@Category("Grape")
@Description("A group's leader or term changed")
@StackTrace(false)
@SuppressWarnings("UnusedVariable") // JFR reads the fields.
final class LeadershipEvent extends Event {
    @Label("Group")
    private final int group;

    @Label("Term")
    private final long term;

    @Label("Leader")
    @Description("Node id, or -1 if there is no leader")
    private final int leader;

    @Label("Local node is leader")
    private final boolean local;

    private LeadershipEvent(int group, long term, int leader, boolean local) {
        this.group = group;
        this.term = term;
        this.leader = leader;
        this.local = local;
    }

    /** Commits the event. Called on the pipeline thread. */
    static void record(int group, long term, int leader, boolean local) {
        new LeadershipEvent(group, term, leader, local).commit();
    }
}
