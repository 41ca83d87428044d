package io.grape.node;

import io.grape.raft.pipeline.ReadySlots;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.NanoClock;

/**
 * Schedules one agent per group on a shared thread. With few groups, every agent runs in every duty cycle. With many,
 * only agents with urgent work do, and the others run in round-robin batches, so that idle groups cost little. Not
 * thread-safe.
 */
final class GroupScheduler implements Agent {
    /** With up to this many groups, every agent runs in every duty cycle. */
    private static final int POLL_ALL_THRESHOLD = 16;

    /** Minimum number of agents in a round-robin batch. */
    private static final int MIN_BATCH_SIZE = 4;

    /** Minimum time between batches, since each wakeup causes several duty cycles. */
    private static final long MIN_BATCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * A batch has one agent per elapsed interval, so 1,000 groups are covered in five seconds however long the thread
     * parks.
     */
    private static final long INTERVAL_PER_AGENT_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final String name;
    private final CompositeAgent composite;
    private final Agent[] agents;
    private final IntPredicate isUrgent;
    private final ReadySlots ready;
    private final NanoClock clock;

    private int nextSlot;
    private long lastBatchNs;

    private GroupScheduler(String name, Agent[] agents, IntPredicate isUrgent, ReadySlots ready, NanoClock clock) {
        this.name = name;
        this.composite = new CompositeAgent(agents);
        this.agents = agents;
        this.isUrgent = isUrgent;
        this.ready = ready;
        this.clock = clock;
        this.lastBatchNs = clock.nanoTime() - MIN_BATCH_INTERVAL_NS;
    }

    /**
     * Creates a scheduler.
     *
     * @param name the role name, which also names the thread if this is its only agent
     * @param agents the agents, indexed by group slot
     * @param isUrgent tests whether a slot still has urgent work after it has run
     * @param ready the slots that have urgent work
     * @param clock monotonic clock
     */
    static GroupScheduler ofGroups(
            String name, List<Agent> agents, IntPredicate isUrgent, ReadySlots ready, NanoClock clock) {
        return new GroupScheduler(name, agents.toArray(Agent[]::new), isUrgent, ready, clock);
    }

    @Override
    public void onStart() {
        composite.onStart();
    }

    @Override
    public int doWork() throws Exception {
        int work = 0;
        int count = agents.length;
        if (count > POLL_ALL_THRESHOLD) {
            work += doUrgentWork();
            long nowNs = clock.nanoTime();
            if (nowNs - lastBatchNs < MIN_BATCH_INTERVAL_NS) {
                return work;
            }
            count = Math.clamp((nowNs - lastBatchNs) / INTERVAL_PER_AGENT_NS, MIN_BATCH_SIZE, agents.length);
            lastBatchNs = nowNs;
        }
        for (int i = 0; i < count; i++) {
            work += runAgent(nextSlot);
            nextSlot = nextSlot + 1 == agents.length ? 0 : nextSlot + 1;
        }
        return work;
    }

    private int doUrgentWork() throws Exception {
        int work = 0;
        for (int slot = ready.takeFrom(0); slot != ReadySlots.NONE; slot = ready.takeFrom(slot + 1)) {
            work += runAgent(slot);
        }
        return work;
    }

    private int runAgent(int slot) throws Exception {
        int work = agents[slot].doWork();
        if (agents.length > POLL_ALL_THRESHOLD && isUrgent.test(slot)) {
            ready.add(slot);
        }
        return work;
    }

    @Override
    public void onClose() {
        composite.onClose();
    }

    @Override
    public String roleName() {
        return name;
    }
}
