package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.AeronSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.Processors;
import io.grape.raft.journal.ForceAgent;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.GroupTable;
import io.grape.transport.NodeTransport;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdle;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures the idle strategies of a node's threads and the wakeups between them. A write passes through the driver,
 * pipeline, sync and apply threads, and each stage wakes the next as soon as it has work for it.
 *
 * <pre>
 *   driver --&gt; pipeline --&gt; driver, sync, apply, query
 *   sync   --&gt; pipeline
 *   apply  --&gt; driver, pipeline
 *   query  --&gt; driver
 * </pre>
 *
 * <p>If {@code aeron.driver-threads} places the driver on the pipeline thread, the two share one idle strategy.
 *
 * <p>Configured by the thread that starts the node, before the other threads run.
 */
final class NodeThreads {
    /** Park time for threads that must poll, because network or shared-memory input does not wake them. */
    private static final long REST_UNWOKEN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Park time for threads with timers, the shortest of which are tens of milliseconds. */
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Park time for threads without timers. */
    private static final long LONGEST_REST_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int GROUPS_A_REST = 64;
    private static final long LONG_REST_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long INDEX_REST_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int MOST_STOP_MS = 60_000;
    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    private final WakeableIdle pipeline;
    private final WakeableIdle force;
    private final WakeableIdle apply;
    private final WakeableIdle query;

    NodeThreads(IdleMode mode, NodeTransport transport, SyncPolicy policy) {
        boolean forcesAtOnce = policy == SyncPolicy.FORCE;
        this.pipeline = transport.pollerIdle(mode);
        // A short timeout makes every park more expensive, so only threads with timed work use one.
        this.force = new WakeableIdle(mode, policy == SyncPolicy.ASYNC ? WakeableIdle.WOKEN_NS : REST_NS);
        this.apply = new WakeableIdle(mode, REST_NS);
        this.query = new WakeableIdle(mode, REST_NS);
        if (forcesAtOnce) {
            force.wakes(pipeline);
        }
        apply.wakes(pipeline);
        if (transport.driverIdle() != pipeline) {
            apply.wakes(transport.driverIdle());
        }
        query.wakes(transport.driverIdle());
        long restNs = transport.driverIdle().isWokenBySockets() ? REST_NS : REST_UNWOKEN_NS;
        transport.driverIdle().restsFor(restNs);
        pipeline.restsFor(restNs);
        force.restsFor(forcesAtOnce ? LONGEST_REST_NS : REST_NS);
        apply.restsFor(REST_NS);
        query.restsFor(LONGEST_REST_NS);
    }

    /** Lets the pipeline sleep for {@code sleepNs} between liveness heartbeats while all groups hibernate. */
    void sleepWhen(BooleanSupplier allRest, long sleepNs) {
        pipeline.sleepsFor(sleepNs, allRest);
    }

    /** Sets the condition under which the pipeline wakes the sync thread. */
    void forceWhen(BooleanSupplier hasWork) {
        pipeline.wakes(force, hasWork);
    }

    /**
     * Creates the agent that decides when the pipeline wakes the apply thread. It must run after the consensus agent.
     */
    Agent applyAlarm(GroupTable groups, LongSupplier reads, NanoClock clock) {
        // With many groups, non-urgent work is scheduled only every few seconds anyway.
        apply.restsFor(restWith(groups.count(), REST_NS));
        ApplyAlarm alarm = new ApplyAlarm(groups::publications, groups::ledPublications, reads, clock);
        pipeline.wakes(apply, alarm::hasRung);
        return alarm;
    }

    /** Sets the condition under which the pipeline wakes the query thread. */
    void queryWhen(BooleanSupplier hasWork) {
        pipeline.wakes(query, hasWork);
    }

    /**
     * Returns the idle strategy of an indexing thread. It needs no wakeup, because searches also scan unindexed rows.
     */
    static IdleStrategy index(int groups) {
        return new BackoffIdleStrategy(0, 0, REST_UNWOKEN_NS, restWith(groups, INDEX_REST_NS));
    }

    /** Scales a park time with the group count, for threads that poll every group on each wakeup. */
    private static long restWith(int groups, long restNs) {
        return Math.min(restNs * Math.ceilDiv(groups, GROUPS_A_REST), LONGEST_REST_NS);
    }

    /**
     * Returns the monitor thread's idle strategy, which parks after every duty cycle, and for longer when no scan is
     * running.
     */
    static IdleStrategy upkeep(BooleanSupplier isWalking, int groups) {
        long restNs = restWith(groups, LONG_REST_NS);
        return new IdleStrategy() {
            @Override
            public void idle(int workCount) {
                idle();
            }

            @Override
            public void idle() {
                LockSupport.parkNanos(isWalking.getAsBoolean() ? REST_NS : restNs);
            }

            @Override
            public void reset() {}
        };
    }

    IdleStrategy pipeline() {
        return pipeline;
    }

    IdleStrategy force() {
        return force;
    }

    IdleStrategy apply() {
        return apply;
    }

    IdleStrategy query() {
        return query;
    }

    /**
     * Checks that this process may run on every processor in {@code threads.processors}.
     *
     * @throws GrapeException with INVALID_CONFIGURATION if it may not
     */
    static void requireProcessors(AeronSettings settings) {
        List<Integer> allowed = settings.processors().isEmpty() ? List.of() : Processors.allowed();
        if (!allowed.containsAll(settings.processors().values())) {
            String there = allowed.isEmpty() ? "this system does not support CPU affinity" : "this process may only use processors " + allowed;
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "threads.processors: " + new TreeMap<>(settings.processors()) + ", but " + there);
        }
    }

    /** Creates the thread of an agent, bound to a processor if {@code threads.processors} names one for its role. */
    static Thread thread(NodeConfig config, Agent agent, Runnable work) {
        String name = "grape-" + config.nodeId() + "-" + agent.roleName();
        Integer processor = config.aeron().processors().get(agent instanceof ForceAgent ? "sync" : agent.roleName());
        return Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            if (processor != null && !Processors.bind(processor)) {
                LOG.warn("Could not set CPU affinity: thread={} processor={}", name, processor);
            }
            work.run();
        });
    }

    /** Returns a named agent that runs the given agents in sequence. */
    static Agent together(String name, List<Agent> agents) {
        return new CompositeAgent(agents) {
            @Override
            public String roleName() {
                return name;
            }
        };
    }

    /**
     * Stops an agent and waits for its thread. The timeout is long because the thread is interrupted when it expires,
     * which would close the journal's channel if the thread is blocked on slow I/O.
     */
    static void end(AgentRunner runner, IdleStrategy idle) {
        if (idle instanceof WakeableIdle wakeable) {
            wakeable.endRest();
        }
        runner.close(MOST_STOP_MS, late -> LOG.warn("Timed out waiting for thread to stop: thread={}", late.getName()));
    }
}
