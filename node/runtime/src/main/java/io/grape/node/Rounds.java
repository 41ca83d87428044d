package io.grape.node;

import io.grape.raft.pipeline.ReadySlots;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.NanoClock;

/**
 * Agents of the same kind, one for each group, on one thread. A few of them all have their turn every time. Of many only those that have
 * urgent work have it every time; the others come round, so that a thousand idle groups do not cost a thousand looks.
 */
final class Rounds implements Agent {
    /** So many all have their turn every time. */
    private static final int FEW = 16;

    /** Of more, those that have their turn though it is not urgent, at least. */
    private static final int A_TURN = 4;

    /** Between two times that some of many have: a thread has several turns for each thing that wakes it. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** And one for so much time since the last turn: each of a thousand in five seconds, however long the thread rests. */
    private static final long EACH_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final String name;
    private final CompositeAgent all;
    private final Agent[] agents;
    private final IntPredicate isUrgent;
    private final ReadySlots ready;
    private final NanoClock clock;

    private int next;
    private long lookedNs;

    private Rounds(String name, Agent[] agents, IntPredicate isUrgent, ReadySlots ready, NanoClock clock) {
        this.name = name;
        this.all = new CompositeAgent(agents);
        this.agents = agents;
        this.isUrgent = isUrgent;
        this.ready = ready;
        this.clock = clock;
        this.lookedNs = clock.nanoTime() - PAUSE_NS;
    }

    /**
     * Puts agents together.
     *
     * @param name     of the thread, if it is the only agent there
     * @param agents   by slot of their groups
     * @param isUrgent asked of a slot after its turn
     * @param ready    slots that have become urgent since
     * @param clock    monotonic
     */
    static Rounds ofGroups(String name, List<Agent> agents, IntPredicate isUrgent, ReadySlots ready, NanoClock clock) {
        return new Rounds(name, agents.toArray(Agent[]::new), isUrgent, ready, clock);
    }

    @Override
    public void onStart() {
        all.onStart();
    }

    @Override
    public int doWork() throws Exception {
        int work = 0;
        int count = agents.length;
        if (count > FEW) {
            work += doUrgentWork();
            long nowNs = clock.nanoTime();
            if (nowNs - lookedNs < PAUSE_NS) {
                return work;
            }
            count = Math.clamp((nowNs - lookedNs) / EACH_NS, A_TURN, agents.length);
            lookedNs = nowNs;
        }
        for (int i = 0; i < count; i++) {
            work += turn(next);
            next = next + 1 == agents.length ? 0 : next + 1;
        }
        return work;
    }

    private int doUrgentWork() throws Exception {
        int work = 0;
        for (int slot = ready.takeFrom(0); slot != ReadySlots.NONE; slot = ready.takeFrom(slot + 1)) {
            work += turn(slot);
        }
        return work;
    }

    private int turn(int slot) throws Exception {
        int work = agents[slot].doWork();
        if (agents.length > FEW && isUrgent.test(slot)) {
            ready.add(slot);
        }
        return work;
    }

    @Override
    public void onClose() {
        all.onClose();
    }

    @Override
    public String roleName() {
        return name;
    }
}
