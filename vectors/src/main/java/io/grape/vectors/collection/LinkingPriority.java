package io.grape.vectors.collection;

import io.grape.vectors.priority.ThreadPriority;

/**
 * Lets a thread that links step aside for others that want the same core.
 *
 * <p>It becomes nicer by a little only: the JVM waits for every thread of its own before it collects, and one that gets no core holds up
 * all others.
 */
final class LinkingPriority {
    /** Added to the nice value: leaves three tenths of a core that another thread wants too. */
    static final int STEPS = 4;

    private LinkingPriority() {}

    /**
     * Lets a thread that waits for this core have it. Otherwise one that is woken may wait for the system's next tick, up to 4 ms, before a thread gives
     * way that never sleeps.
     */
    @SuppressWarnings("ThreadPriorityCheck") // nothing depends on it but how long others wait
    static void giveWay() {
        Thread.yield();
    }

    /** Lowers the priority of the calling thread for good. Returns whether this system has such a thing and allows it. */
    static boolean lower() {
        return ThreadPriority.add(STEPS);
    }
}
