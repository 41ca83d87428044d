package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.AeronSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.CpuAffinity;
import io.grape.raft.journal.JournalSyncAgent;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.GroupTable;
import io.grape.transport.NodeTransport;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdleStrategy;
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
 *   query  --&gt; driver, pipeline
 * </pre>
 *
 * <p>If {@code aeron.driver-threads} places the driver on the pipeline thread, the two share one idle strategy.
 *
 * <p>Configured by the thread that starts the node, before the other threads run.
 */
final class NodeThreads {
    /** Park time for threads that must poll, because network or shared-memory input does not wake them. */
    private static final long POLLING_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Park time for threads with timers, the shortest of which are tens of milliseconds. */
    private static final long PARK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Park time for threads without timers. */
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int GROUPS_PER_INTERVAL = 64;
    private static final long MONITOR_PARK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long INDEX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int STOP_TIMEOUT_MS = 60_000;
    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    private final WakeableIdleStrategy pipeline;
    private final WakeableIdleStrategy sync;
    private final WakeableIdleStrategy apply;
    private final WakeableIdleStrategy driver;

    NodeThreads(IdleMode mode, NodeTransport transport, SyncPolicy policy) {
        boolean syncsEveryBatch = policy == SyncPolicy.FORCE;
        this.pipeline = transport.pollerIdle(mode);
        // A short timeout makes every park more expensive, so only threads with timed work use one.
        this.sync = new WakeableIdleStrategy(
                mode, policy == SyncPolicy.ASYNC ? WakeableIdleStrategy.SIGNALLED_PARK_NS : PARK_NS);
        this.apply = new WakeableIdleStrategy(mode, PARK_NS);
        this.driver = transport.driverIdle();
        if (syncsEveryBatch) {
            sync.addWakeTarget(pipeline);
        }
        apply.addWakeTarget(pipeline);
        if (transport.driverIdle() != pipeline) {
            apply.addWakeTarget(transport.driverIdle());
        }

        long parkNs = transport.driverIdle().isWokenBySockets() ? PARK_NS : POLLING_PARK_NS;
        transport.driverIdle().enableDeepIdle(parkNs);
        pipeline.enableDeepIdle(parkNs);
        sync.enableDeepIdle(syncsEveryBatch ? MAX_PARK_NS : PARK_NS);
        apply.enableDeepIdle(PARK_NS);
    }

    /** Lets the pipeline sleep for {@code sleepNs} between liveness heartbeats while all groups hibernate. */
    void sleepWhen(BooleanSupplier allHibernating, long sleepNs) {
        pipeline.enableHibernation(sleepNs, allHibernating);
    }

    /** Sets the condition under which the pipeline wakes the sync thread. */
    void wakeSyncWhen(BooleanSupplier hasWork) {
        pipeline.addWakeTarget(sync, hasWork);
    }

    /**
     * Creates the agent that decides when the pipeline wakes the apply thread. It must run after the consensus agent.
     */
    Agent applyNotifier(GroupTable groups, LongSupplier reads, NanoClock clock) {
        // With many groups, non-urgent work is scheduled only every few seconds anyway.
        apply.enableDeepIdle(scaledParkNs(groups.count(), PARK_NS));
        ApplyNotifier notifier = new ApplyNotifier(groups::publications, groups::leaderPublications, reads, clock);
        pipeline.addWakeTarget(apply, notifier::consumeWakeup);
        return notifier;
    }

    /** Creates the idle strategy of a query worker, which the pipeline wakes while {@code hasWork} holds. */
    IdleStrategy query(IdleMode mode, BooleanSupplier hasWork) {
        WakeableIdleStrategy query = new WakeableIdleStrategy(mode, PARK_NS);
        query.enableDeepIdle(MAX_PARK_NS);
        query.addWakeTarget(pipeline);
        if (driver != pipeline) {
            query.addWakeTarget(driver);
        }
        pipeline.addWakeTarget(query, hasWork);
        return query;
    }

    /**
     * Returns the idle strategy of an indexing thread. It needs no wakeup, because searches also scan unindexed rows.
     */
    static IdleStrategy index(int groups) {
        return new BackoffIdleStrategy(0, 0, POLLING_PARK_NS, scaledParkNs(groups, INDEX_PARK_NS));
    }

    /** Scales a park time with the group count, for threads that poll every group on each wakeup. */
    private static long scaledParkNs(int groups, long parkNs) {
        return Math.min(parkNs * Math.ceilDiv(groups, GROUPS_PER_INTERVAL), MAX_PARK_NS);
    }

    /**
     * Returns the monitor thread's idle strategy, which parks after every duty cycle, and for longer when no scan is
     * running.
     */
    static IdleStrategy monitor(BooleanSupplier isScanning, int groups) {
        long parkNs = scaledParkNs(groups, MONITOR_PARK_NS);
        return new IdleStrategy() {
            @Override
            public void idle(int workCount) {
                idle();
            }

            @Override
            public void idle() {
                LockSupport.parkNanos(isScanning.getAsBoolean() ? PARK_NS : parkNs);
            }

            @Override
            public void reset() {}
        };
    }

    IdleStrategy pipeline() {
        return pipeline;
    }

    IdleStrategy sync() {
        return sync;
    }

    IdleStrategy apply() {
        return apply;
    }

    /**
     * Checks that this process may run on every processor in {@code threads.processors}.
     *
     * @throws GrapeException with INVALID_CONFIGURATION if it may not
     */
    static void validateAffinity(AeronSettings settings) {
        List<Integer> allowed = settings.processors().isEmpty() ? List.of() : CpuAffinity.allowedCpus();
        if (!allowed.containsAll(settings.processors().values())) {
            String reason = allowed.isEmpty()
                    ? "this system does not support CPU affinity"
                    : "this process may only use processors " + allowed;
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "threads.processors: " + new TreeMap<>(settings.processors()) + ", but " + reason);
        }
    }

    /** Creates the thread of an agent, bound to a processor if {@code threads.processors} names one for its role. */
    static Thread newThread(NodeConfig config, Agent agent, Runnable work) {
        String name = "grape-" + config.nodeId() + "-" + agent.roleName();
        Integer processor =
                config.aeron().processors().get(agent instanceof JournalSyncAgent ? "sync" : agent.roleName());
        return Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            if (processor != null && !CpuAffinity.bind(processor)) {
                LOG.warn("Could not set CPU affinity: thread={} processor={}", name, processor);
            }
            work.run();
        });
    }

    /** Returns a named agent that runs the given agents in sequence. */
    static Agent composite(String name, List<Agent> agents) {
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
    static void stop(AgentRunner runner, IdleStrategy idle) {
        if (idle instanceof WakeableIdleStrategy wakeable) {
            wakeable.disableDeepIdle();
        }
        runner.close(
                STOP_TIMEOUT_MS,
                thread -> LOG.warn("Timed out waiting for thread to stop: thread={}", thread.getName()));
    }
}
