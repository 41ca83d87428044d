package io.grape.benchmarks.replication;

import io.grape.vectors.priority.ThreadPriority;
import io.grape.vectors.priority.TimeSlice;

/** Gives the members of peers what our nodes take for themselves where the system allows it (decisions 74 and 91), so that like is compared with like. */
final class MemberPriority {
    private static final int FIRST = -10;

    private MemberPriority() {}

    /** Lets the calling thread, all that it starts, and the JVM's first compiler go before others. */
    static void raise() {
        ThreadPriority.add(FIRST);
        TimeSlice.shorten();
        ThreadPriority.setOfJvm(FIRST);
    }
}
