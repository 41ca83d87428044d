package io.grape.node;

import io.grape.cluster.health.DutyCycles;
import io.grape.cluster.health.HealthMonitor;
import io.grape.cluster.health.PipelineProbe;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.assembly.Pipeline;
import io.grape.node.config.AeronSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.CpuAffinity;
import io.grape.raft.journal.JournalSyncAgent;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.transport.NodeTransport;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdleStrategy;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.IdleStrategy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node's threads and connects their wakeups. An idle thread parks, and each stage wakes the next as soon as it
 * has work for it.
 *
 * <pre>
 *   driver   --&gt; ingress
 *   ingress  --&gt; driver, pipeline, query, admission
 *   pipeline --&gt; driver, ingress, sync, apply
 *   sync     --&gt; pipeline
 *   apply    --&gt; driver, ingress, pipeline, index, monitor
 *   query    --&gt; driver, ingress
 * </pre>
 *
 * <p>The admission thread is connected like a query worker. For the wakeups to and from clients in this process, see
 * {@link io.grape.transport.driver.LocalConnections}.
 *
 * <p>The ingress thread also runs pipeline 0, and in shared mode all others. If its threading mode places the
 * driver on it too, the two share one idle strategy.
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

    /** Park time for threads that have had no writes for a while, but still poll for the results of background tasks. */
    private static final long QUIET_PARK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int GROUPS_PER_INTERVAL = 64;
    private static final long MONITOR_PARK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long INDEX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int STOP_TIMEOUT_MS = 60_000;
    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    private final NodeConfig config;
    private final NodeTransport transport;
    private final FatalHandler fatalHandler;
    private final Deque<AutoCloseable> resources;
    private final WakeableIdleStrategy ingress;
    private final WakeableIdleStrategy driver;
    private final Map<String, Thread> started = new ConcurrentHashMap<>();

    /** The first is the ingress thread. */
    private final List<PipelineThread> pipelineThreads = new ArrayList<>();

    /** A thread that runs pipelines, and the apply thread that serves it. */
    private final class PipelineThread {
        final WakeableIdleStrategy idle;
        final WakeableIdleStrategy applyIdle = newSenderIdle(config.aeron().idle(), PARK_NS, PARK_NS);
        final List<Agent> agents = new ArrayList<>();
        final List<Agent> applyAgents = new ArrayList<>();
        final List<ConsensusAgent> consensus = new ArrayList<>();

        PipelineThread(WakeableIdleStrategy idle) {
            this.idle = idle;
            applyIdle.enableQuietParks(QUIET_PARK_NS);
            if (idle != ingress) {
                applyIdle.addWakeTarget(idle);
            }
        }

        long hibernationParkNs() {
            if (isAloneAndQuiet()) {
                return QUIET_PARK_NS;
            }
            for (int i = 0; i < consensus.size(); i++) {
                if (!consensus.get(i).allIdle()) {
                    return 0;
                }
            }
            return consensus.getFirst().sleepNs();
        }
    }

    /**
     * @param dedicated number of pipeline threads besides the ingress thread
     * @param resources receives an action that stops each started thread
     */
    NodeThreads(
            NodeConfig config,
            int dedicated,
            NodeTransport transport,
            FatalHandler fatalHandler,
            Deque<AutoCloseable> resources) {
        this.config = config;
        this.transport = transport;
        this.fatalHandler = fatalHandler;
        this.resources = resources;
        IdleMode mode = config.aeron().idle();
        this.ingress = transport.pollerIdle(mode);
        this.driver = transport.driverIdle();
        long parkNs = driver.isWokenBySockets() ? PARK_NS : POLLING_PARK_NS;
        driver.enableDeepIdle(parkNs);
        ingress.enableDeepIdle(parkNs);
        pipelineThreads.add(new PipelineThread(ingress));
        for (int i = 0; i < dedicated; i++) {
            pipelineThreads.add(
                    new PipelineThread(newSenderIdle(mode, WakeableIdleStrategy.SIGNALLED_PARK_NS, PARK_NS)));
        }
    }

    /** Without peers or recent writes, no Raft timer is urgent. Thread-safe. */
    private boolean isAloneAndQuiet() {
        for (int i = 0; i < pipelineThreads.size(); i++) {
            if (!pipelineThreads.get(i).applyIdle.isQuiet()) {
                return false;
            }
        }
        return !transport.hasPeers();
    }

    /** Creates the idle strategy of a thread that sends messages. */
    private WakeableIdleStrategy newSenderIdle(IdleMode mode, long parkNs, long deepIdleParkNs) {
        var idle = new WakeableIdleStrategy(mode, parkNs);
        idle.enableDeepIdle(deepIdleParkNs);
        idle.addWakeTarget(ingress);
        if (driver != ingress) {
            idle.addWakeTarget(driver);
        }
        return idle;
    }

    /**
     * Assigns a pipeline to a thread, and starts its sync thread. Pipelines share threads if there are too few.
     *
     * @param apply applies the pipeline's entries
     * @param notifier decides when to wake the apply thread
     * @param probe observes the three threads
     * @param maintenance further agents for the pipeline's thread
     */
    void add(
            Pipeline pipeline,
            JournalSyncAgent sync,
            Agent apply,
            ApplyNotifier notifier,
            PipelineProbe probe,
            List<Agent> maintenance) {
        int dedicated = pipelineThreads.size() - 1;
        PipelineThread thread =
                pipelineThreads.get(dedicated == 0 || pipeline.id() == 0 ? 0 : 1 + (pipeline.id() - 1) % dedicated);
        thread.agents.addAll(List.of(pipeline, notifier, probe));
        thread.agents.addAll(maintenance);
        thread.agents.addAll(pipeline.placement());
        thread.consensus.add(pipeline.consensus());
        if (thread.idle != ingress) {
            ingress.addWakeTarget(thread.idle, pipeline::hasInput);
        }
        thread.applyAgents.addAll(List.of(apply, probe.applyAgent()));
        // With many groups, non-urgent work is scheduled only every few seconds anyway.
        thread.applyIdle.enableDeepIdle(scaledParkNs(pipeline.table().count(), PARK_NS));
        thread.idle.addWakeTarget(thread.applyIdle, notifier::consumeWakeup);
        startSync(pipeline, sync, probe, thread.idle);
    }

    private void startSync(
            Pipeline pipeline, JournalSyncAgent sync, PipelineProbe probe, WakeableIdleStrategy pipelineIdle) {
        SyncPolicy policy = config.syncPolicy();
        // A short timeout makes every park more expensive, so only threads with timed work use one.
        var idle = new WakeableIdleStrategy(
                config.aeron().idle(), policy == SyncPolicy.ASYNC ? WakeableIdleStrategy.SIGNALLED_PARK_NS : PARK_NS);
        idle.enableDeepIdle(policy == SyncPolicy.FORCE ? MAX_PARK_NS : PARK_NS);
        if (policy == SyncPolicy.FORCE) {
            idle.addWakeTarget(pipelineIdle);
            pipelineIdle.addWakeTarget(idle, () -> pipeline.journal().writtenPosition() > sync.durablePosition());
        }
        String name = pipelineThreads.size() == 1 ? "sync" : "sync-" + pipeline.id();
        start(composite(name, List.of(sync, probe.syncAgent())), idle);
    }

    /** Starts the apply threads. Call after all pipelines have been added. */
    void startApply() {
        for (int number = 0; number < pipelineThreads.size(); number++) {
            PipelineThread thread = pipelineThreads.get(number);
            start(composite(number == 0 ? "apply" : "apply-" + number, thread.applyAgents), thread.applyIdle);
        }
    }

    /**
     * Starts the pipeline threads and the ingress thread. Call last, so that they are the first to stop.
     *
     * @param before the agents that the ingress thread runs before its pipelines
     * @param after those that it runs afterwards
     */
    void startPipelines(List<Agent> before, List<Agent> after) {
        if (driver.isWokenBySockets()) {
            if (driver != ingress) {
                driver.enableHibernation(() -> isAloneAndQuiet() ? QUIET_PARK_NS : 0);
            }
            pipelineThreads.forEach(thread -> thread.idle.enableHibernation(thread::hibernationParkNs));
        }
        PipelineThread first = pipelineThreads.getFirst();

        for (int number = 1; number < pipelineThreads.size(); number++) {
            PipelineThread thread = pipelineThreads.get(number);

            start(composite("pipeline-" + number, thread.agents), thread.idle);
        }
        first.agents.addAll(0, before);
        first.agents.addAll(after);
        start(composite(pipelineThreads.size() == 1 ? "pipeline" : "ingress", first.agents), ingress);
    }

    /** Wakes the pipelines and keeps their parks short, for the work that precedes a shutdown. Thread-safe. */
    void prepareToStop() {
        pipelineThreads.forEach(thread -> thread.idle.disableDeepIdle());
    }

    /** Starts the health thread, which also sends the reports of automatic indexes. */
    void startHealth(HealthMonitor health, Agent indexReports) {
        start(
                composite(health.roleName(), List.of(health, indexReports)),
                WakeableIdleStrategy.backingOff(HealthMonitor.INTERVAL_NS, HealthMonitor.INTERVAL_NS));
    }

    /** Runs an agent on a new thread, which is named after its role. */
    void start(Agent agent, IdleStrategy idle) {
        String name = agent.roleName();
        AgentRunner runner = new AgentRunner(idle, fatalHandler, null, agent);
        AgentRunner.startOnThread(runner, work -> {
            Thread thread = newThread(name, work);
            thread.setUncaughtExceptionHandler((_, thrown) -> fatalHandler.stop(thrown));
            started.put(name, thread);
            return thread;
        });
        resources.push(() -> stop(runner, idle));
    }

    /** Starts a thread that runs tasks for the ingress thread, in order. The caller bounds their number. */
    Executor startExecutor(String name, DutyCycles cycles) {
        Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        Agent agent = new Agent() {
            @Override
            public int doWork() {
                Runnable task = tasks.poll();
                if (task == null) {
                    return 0;
                }
                task.run();
                return 1;
            }

            @Override
            public String roleName() {
                return name;
            }
        };
        start(composite(name, List.of(agent, cycles)), query(IdleMode.BACKOFF, () -> !tasks.isEmpty(), () -> true));
        return tasks::add;
    }

    /** Wakes the ingress thread for a task. Thread-safe. */
    void wakeIngress() {
        ingress.wake();
    }

    /** Returns the timeout of the latest park of the ingress thread, which alone may call this. */
    long ingressParkNs() {
        return ingress.lastTimeoutNs();
    }

    /** Returns the started threads of a role, such as {@code apply}. Thread-safe. */
    List<Thread> withRole(String role) {
        return started.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(role))
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * Creates the idle strategy of a query worker.
     *
     * @param hasWork whether the ingress thread must wake the worker
     * @param hasResults whether the worker must wake the ingress thread even if there is no reply for it to send
     */
    IdleStrategy query(IdleMode mode, BooleanSupplier hasWork, BooleanSupplier hasResults) {
        var query = new WakeableIdleStrategy(mode, MAX_PARK_NS);
        if (driver != ingress) {
            query.addWakeTarget(driver, transport.newUnsentReplyCheck());
        }
        BooleanSupplier hasUnsentReplies = transport.newUnsentReplyCheck();
        query.addWakeTarget(ingress, () -> hasUnsentReplies.getAsBoolean() || hasResults.getAsBoolean());
        ingress.addWakeTarget(query, hasWork);
        return query;
    }

    /**
     * Creates the idle strategy of an indexing thread. Searches also scan unindexed rows, so only the first write after
     * a quiet period wakes it.
     */
    IdleStrategy index(int groups) {
        return newBackgroundIdle(POLLING_PARK_NS, scaledParkNs(groups, INDEX_PARK_NS));
    }

    /** Creates the idle strategy of a thread that polls for the effects of writes, and rarely while there are none. */
    private WakeableIdleStrategy newBackgroundIdle(long firstParkNs, long maxParkNs) {
        var idle = WakeableIdleStrategy.backingOff(firstParkNs, maxParkNs);
        idle.enableQuietParks(MAX_PARK_NS);
        pipelineThreads.forEach(thread -> thread.applyIdle.addWakeTarget(idle, idle::isQuiet));
        return idle;
    }

    /** Scales a park time with the group count, for threads that poll every group on each wakeup. */
    private static long scaledParkNs(int groups, long parkNs) {
        return Math.clamp(parkNs * Math.ceilDiv(groups, GROUPS_PER_INTERVAL), parkNs, MAX_PARK_NS);
    }

    /** Starts the monitor thread, which parks after every duty cycle, and for longer when no scan is running. */
    void startMonitor(Agent monitor, BooleanSupplier isScanning, int groups) {
        long parkNs = scaledParkNs(groups, MONITOR_PARK_NS);
        WakeableIdleStrategy betweenScans = newBackgroundIdle(parkNs, parkNs);
        start(monitor, new IdleStrategy() {
            @Override
            public void idle(int workCount) {
                idle();
            }

            @Override
            public void idle() {
                if (isScanning.getAsBoolean()) {
                    LockSupport.parkNanos(PARK_NS);
                } else {
                    betweenScans.idle();
                }
            }

            @Override
            public void reset() {}
        });
        resources.push(betweenScans::disableDeepIdle);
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
    private Thread newThread(String name, Runnable work) {
        Integer processor = config.aeron().processors().get(name);
        // With assertions enabled, the Disruptor retains producer threads forever. They must not retain the node.
        AtomicReference<Runnable> task = new AtomicReference<>(work);
        return Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            if (processor != null && !CpuAffinity.bind(processor)) {
                LOG.warn("Could not set CPU affinity: thread={} processor={}", name, processor);
            }
            task.getAndSet(() -> {}).run();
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
    private static void stop(AgentRunner runner, IdleStrategy idle) {
        if (idle instanceof WakeableIdleStrategy wakeable) {
            wakeable.disableDeepIdle();
        }
        runner.close(
                STOP_TIMEOUT_MS,
                thread -> LOG.warn("Timed out waiting for thread to stop: thread={}", thread.getName()));
    }
}
