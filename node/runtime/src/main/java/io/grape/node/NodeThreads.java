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
 * How the threads of a node wait, and which wakes which: a write passes from the driver to the pipeline, to the disk and back, to
 * the state machine and out through the driver, and none of them should sleep on while the one before it is done.
 *
 * <pre>
 *   driver --&gt; pipeline --&gt; driver, force, apply, query
 *   force  --&gt; pipeline
 *   apply  --&gt; driver, pipeline
 *   query  --&gt; driver
 * </pre>
 *
 * <p>The driver is the pipeline's thread too where {@code aeron.driver-threads} says so, and then both wait in one.
 *
 * <p>Wired by the starting thread, before the threads run.
 */
final class NodeThreads {
    /** What comes over the network, or from shared memory, comes without a wake. */
    private static final long REST_UNWOKEN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** What is due by time is due in tens of milliseconds at the soonest. */
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Of a thread that has nothing to do by the time. */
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
        // A short timer costs at every park, so only those set one who have work that goes by the time.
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

    /** Tells when the pipeline has nothing to do but to say, so often, that the node lives. */
    void sleepWhen(BooleanSupplier allRest, long sleepNs) {
        pipeline.sleepsFor(sleepNs, allRest);
    }

    /** Tells when the pipeline has made work for the force thread. */
    void forceWhen(BooleanSupplier hasWork) {
        pipeline.wakes(force, hasWork);
    }

    /** Returns what tells when the pipeline has made work for the apply thread; it is to have its turns behind the consensus agent. */
    Agent applyAlarm(GroupTable groups, LongSupplier reads, NanoClock clock) {
        // Of many groups, what is not urgent comes round in seconds anyway.
        apply.restsFor(restWith(groups.count(), REST_NS));
        ApplyAlarm alarm = new ApplyAlarm(groups::publications, groups::ledPublications, reads, clock);
        pipeline.wakes(apply, alarm::hasRung);
        return alarm;
    }

    /** Tells when the pipeline has made work for the query thread. */
    void queryWhen(BooleanSupplier hasWork) {
        pipeline.wakes(query, hasWork);
    }

    /** How the thread that links points waits: nobody wakes it, and searches find what is not linked. */
    static IdleStrategy index(int groups) {
        return new BackoffIdleStrategy(0, 0, REST_UNWOKEN_NS, restWith(groups, INDEX_REST_NS));
    }

    /** Who looks at every group when it wakes does so less often where there are many. */
    private static long restWith(int groups, long restNs) {
        return Math.min(restNs * Math.ceilDiv(groups, GROUPS_A_REST), LONGEST_REST_NS);
    }

    /** How the upkeep thread waits: after every turn, and longer while no rows are walked through. */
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
     * Refuses processors that this process may not use.
     *
     * @throws GrapeException INVALID_CONFIGURATION
     */
    static void requireProcessors(AeronSettings settings) {
        List<Integer> allowed = settings.processors().isEmpty() ? List.of() : Processors.allowed();
        if (!allowed.containsAll(settings.processors().values())) {
            String there = allowed.isEmpty() ? "this system binds no threads" : "this process may use " + allowed;
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "threads.processors: " + new TreeMap<>(settings.processors()) + ", but " + there);
        }
    }

    /** Creates the thread of an agent, bound to a processor if {@code threads.processors} names one for its role. */
    static Thread thread(NodeConfig config, Agent agent, Runnable work) {
        String name = "grape-" + config.nodeId() + "-" + agent.roleName();
        Integer processor = config.aeron().processors().get(agent instanceof ForceAgent ? "force" : agent.roleName());
        return Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            if (processor != null && !Processors.bind(processor)) {
                LOG.warn("Could not set CPU affinity: thread={} processor={}", name, processor);
            }
            work.run();
        });
    }

    /** Returns an agent that does the work of several, one after the other. */
    static Agent together(String name, List<Agent> agents) {
        return new CompositeAgent(agents) {
            @Override
            public String roleName() {
                return name;
            }
        };
    }

    /** Waits until a thread has ended. Who is not waited for is interrupted, which closes the journal under a thread that a disk holds up. */
    static void end(AgentRunner runner, IdleStrategy idle) {
        if (idle instanceof WakeableIdle wakeable) {
            wakeable.endRest();
        }
        runner.close(MOST_STOP_MS, late -> LOG.warn("thread={} is slow to end", late.getName()));
    }
}
